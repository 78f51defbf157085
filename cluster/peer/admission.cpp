/*
 * admission.cpp: the checks of a call's header.
 */
#include "peer/admission.h"

#include <openssl/crypto.h>
#include <openssl/sha.h>
#include <spdlog/spdlog.h>

#include <algorithm>

namespace vecext::peer {

namespace {

/* Peers show a digest, so whoever takes over a peer's address does not learn the public API's key. */
std::string digest_of(const std::string &key)
{
	const std::string text = "vecext peer key\n" + key;
	std::string digest(SHA256_DIGEST_LENGTH, '\0');
	if (!SHA256(reinterpret_cast<const unsigned char *>(text.data()), text.size(),
				reinterpret_cast<unsigned char *>(digest.data())))
		throw std::runtime_error("OpenSSL cannot compute SHA-256");
	return digest;
}

std::string describe(const std::string &version, Levels levels)
{
	return "version " + version + " (protocol levels " + std::to_string(levels.lowest) + " to " +
		   std::to_string(levels.highest) + ")";
}

[[noreturn]] void deny(const std::string &text)
{
	throw rpc::Failure(rpc::Code::kPermissionDenied, text);
}

} /* namespace */

Admission::Admission(const NetworkOptions &options, const AddressBook &book) : options_(options), book_(book)
{
	for (const std::string &key : {options.api_key, options.alt_api_key})
		if (!key.empty())
			key_digests_.push_back(digest_of(key));
}

void Admission::set_cluster_id(const std::string &id)
{
	const std::lock_guard lock(mutex_);
	cluster_id_ = id;
}

std::string Admission::cluster_id() const
{
	const std::lock_guard lock(mutex_);
	return cluster_id_;
}

std::optional<PeerId> Admission::expected_peer() const
{
	const std::lock_guard lock(mutex_);
	return expected_peer_;
}

size_t Admission::early_callers(const std::string &path) const
{
	const std::lock_guard lock(mutex_);
	const auto found = early_callers_.find(path);
	return found == early_callers_.end() ? 0 : found->second.size();
}

std::optional<Rival> Admission::rival() const
{
	const std::lock_guard lock(mutex_);
	return rival_;
}

void Admission::note_early_call(const Introduction &caller, std::string_view path)
{
	const std::lock_guard lock(mutex_);
	if (caller.intended_peer)
		expected_peer_ = caller.intended_peer;
	else if (caller.cluster.empty())
		early_callers_[std::string(path)].insert(caller.peer);
}

void Admission::note_rival(const Introduction &caller)
{
	const std::lock_guard lock(mutex_);
	if (rival_ || !caller.intended_peer)
		return;
	const PeerId expected = *caller.intended_peer;
	rival_ = Rival{caller.cluster, expected};
	spdlog::warn("peer {} of cluster {} expects its peer {} at this address, but this is cluster {}; make sure that "
				 "clients reach only one of the two",
				 caller.peer, caller.cluster, expected, cluster_id_);
}

std::string Admission::introduce(std::optional<PeerId> intended_peer) const
{
	const std::optional<Address> own = book_.find(options_.peer_id);
	return encode_introduction({.key_digest = key_digests_.empty() ? "" : key_digests_.front(),
								.cluster = cluster_id(),
								.version = options_.version,
								.peer = options_.peer_id,
								.member = own ? own->member : 0,
								.intended_peer = intended_peer,
								.levels = levels()});
}

Introduction Admission::check(std::string_view header, std::string_view path)
{
	if (header.empty())
		throw rpc::Failure(rpc::Code::kUnauthenticated,
						   "this port is for the peers of a vecext cluster, not for clients");
	Introduction caller = decode_introduction(header);
	check_key(caller.key_digest); /* first, since the other refusals tell about this peer */
	check_levels(caller);
	const std::string cluster = cluster_id();
	if (cluster.empty()) {
		note_early_call(caller, path);
		throw rpc::Failure(rpc::Code::kAborted, "it has not joined a cluster yet");
	}
	if (!caller.cluster.empty() && caller.cluster != cluster) {
		note_rival(caller);
		deny("it belongs to another cluster: " + cluster + ", not " + caller.cluster);
	}
	if (caller.intended_peer && *caller.intended_peer != options_.peer_id)
		deny("the address now belongs to peer " + std::to_string(options_.peer_id));
	return caller;
}

/* A caller that the book lacks is accepted: it may have joined a moment ago. */
void Admission::check_member(const Introduction &caller) const
{
	check_not_newcomer(caller);
	const std::optional<Address> known = book_.find(caller.peer);
	if (known && known->removed && known->member >= caller.member)
		deny("peer " + std::to_string(caller.peer) + " was removed from the cluster");
}

void Admission::check_not_newcomer(const Introduction &caller)
{
	if (caller.cluster.empty())
		deny("peer " + std::to_string(caller.peer) + " has not joined the cluster");
}

void Admission::check_key(const std::string &digest) const
{
	if (!wants_key())
		return;
	bool matches = false;
	for (const std::string &own : key_digests_)
		matches |= digest.size() == own.size() && CRYPTO_memcmp(digest.data(), own.data(), own.size()) == 0;
	if (!matches)
		throw rpc::Failure(rpc::Code::kUnauthenticated, digest.empty()
															? "it requires a key, and the caller has no service.api_key"
															: "it does not accept the caller's service.api_key");
}

Levels Admission::levels() const
{
	return {std::max(options_.levels.lowest, cluster_level_.load()), options_.levels.highest};
}

void Admission::check_levels(const Introduction &caller) const
{
	if (const Levels own = levels(); caller.levels.highest < own.lowest || caller.levels.lowest > own.highest)
		deny("its " + describe(options_.version, own) + " cannot work with " + describe(caller.version, caller.levels));
}

} /* namespace vecext::peer */
