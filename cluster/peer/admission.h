/*
 * admission.h: how this peer introduces itself, and whose calls it accepts.
 *
 * The checks throw rpc::Failure: kAborted where a later call may succeed, else kUnauthenticated
 * or kPermissionDenied. The caller reports their texts, so "it" in them means this peer.
 * Safe to use from many threads.
 */
#pragma once

#include <set>

#include "peer/address_book.h"
#include "peer/messages.h"

namespace vecext::peer {

class Admission {
public:
	/* Both must outlive it. */
	Admission(const NetworkOptions &options, const AddressBook &book);

	void set_cluster_id(const std::string &id);
	std::string cluster_id() const;
	void require_level(uint32_t level) { cluster_level_ = level; }
	bool wants_key() const { return options_.enforce_internal_auth && !key_digests_.empty(); }

	/* As in Network. */
	std::optional<PeerId> expected_peer() const;
	size_t early_callers(const std::string &path) const;
	std::optional<Rival> rival() const;

	/* The header for a call. */
	std::string introduce(std::optional<PeerId> intended_peer) const;

	/* Checks the key, the level, the cluster and the intended peer. */
	Introduction check(std::string_view header, std::string_view path);

	/* Refuses newcomers and removed peers. */
	void check_member(const Introduction &caller) const;
	static void check_not_newcomer(const Introduction &caller);

private:
	Levels levels() const;
	void note_early_call(const Introduction &caller, std::string_view path);
	void note_rival(const Introduction &caller);
	void check_key(const std::string &digest) const;
	void check_levels(const Introduction &caller) const;

	const NetworkOptions &options_;
	const AddressBook &book_;
	std::vector<std::string> key_digests_; /* the first is the one we show */
	std::atomic<uint32_t> cluster_level_ = 0;
	mutable std::mutex mutex_;
	std::string cluster_id_;
	std::optional<PeerId> expected_peer_;
	std::map<std::string, std::set<PeerId>> early_callers_; /* by the method's path */
	std::optional<Rival> rival_;
};

} /* namespace vecext::peer */
