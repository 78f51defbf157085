/*
 * address_book.cpp: the order of addresses, and the book's file.
 */
#include "peer/address_book.h"

#include <filesystem>
#include <tuple>

#include "base/files/small_file.h"
#include "peer/messages.h"

namespace vecext::peer {

namespace {

bool is_newer(const Address &a, const Address &b)
{
	return std::tie(a.member, a.removed, a.boot, a.uri) > std::tie(b.member, b.removed, b.boot, b.uri);
}

} /* namespace */

AddressBook::AddressBook(std::string directory) : directory_(std::move(directory)), path_(directory_ + "/peers")
{
	if (directory_.empty() || !std::filesystem::exists(path_))
		return;
	try {
		merge(decode_book(files::read_file(path_)));
	} catch (const std::runtime_error &error) {
		throw std::runtime_error("cannot read the address book " + path_ + ": " + error.what());
	}
	saved_ = all();
}

bool AddressBook::merge(const std::vector<Address> &addresses)
{
	for (const Address &address : addresses)
		if (!address.removed)
			host_and_port(address.uri);
	const std::lock_guard lock(mutex_);
	bool has_changed = false;
	for (const Address &address : addresses) {
		const auto known = addresses_.find(address.peer);
		if (known == addresses_.end() || is_newer(address, known->second)) {
			addresses_[address.peer] = address;
			has_changed = true;
		}
	}
	return has_changed;
}

void AddressBook::save()
{
	const std::lock_guard lock(saving_);
	std::vector<Address> addresses = all();
	if (directory_.empty() || addresses == saved_)
		return;
	files::replace_file(path_, encode_book(addresses));
	saved_ = std::move(addresses);
}

std::optional<Address> AddressBook::find(PeerId peer) const
{
	const std::lock_guard lock(mutex_);
	const auto found = addresses_.find(peer);
	return found == addresses_.end() ? std::nullopt : std::optional(found->second);
}

std::vector<Address> AddressBook::all() const
{
	const std::lock_guard lock(mutex_);
	std::vector<Address> addresses;
	addresses.reserve(addresses_.size());
	for (const auto &[peer, address] : addresses_)
		addresses.push_back(address);
	return addresses;
}

} /* namespace vecext::peer */
