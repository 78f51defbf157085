/*
 * address_book.h: the newest known address of every peer, in memory and on disk.
 *
 * A merge keeps the newer of two addresses, so books that meet in any order become equal.
 * A removed peer keeps its entry; otherwise an older book would bring it back.
 * Safe to use from many threads. Readers never wait for the disk.
 */
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <vector>

#include "peer/address.h"

namespace vecext::peer {

class AddressBook {
public:
	/* Reads `directory`/peers if it exists; "" means no file. Throws std::runtime_error if it is damaged. */
	explicit AddressBook(std::string directory);

	/* Whether anything was new. For a malformed URI it throws model::Error and takes nothing. */
	bool merge(const std::vector<Address> &addresses);

	/* Replaces the file atomically and durably if it is behind. Throws std::system_error. */
	void save();

	std::optional<Address> find(PeerId peer) const;
	std::vector<Address> all() const;

private:
	const std::string directory_, path_;
	mutable std::mutex mutex_;
	std::map<PeerId, Address> addresses_;
	std::mutex saving_; /* before mutex_ */
	std::vector<Address> saved_;
};

} /* namespace vecext::peer */
