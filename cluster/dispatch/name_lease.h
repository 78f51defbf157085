/*
 * name_lease.h: keeps a peer from using a name that the cluster has given another meaning.
 *
 * Epochs fence shards, but a request finds its shards by names: an alias or collection, shard keys and vectors.
 * So a peer asks half of all peers, counting itself, what names mean. Their answers are a lease for one second
 * (Gray and Cheriton, 1989). A change of a name returns when all peers know it, or when a majority has known it
 * for longer than a lease. Every half includes one peer of that majority.
 *
 * Requests renew the lease, so an idle peer sends nothing. It needs neither this peer's etcd nor any disk. It
 * relies on clocks whose rates differ by less than a tenth. All calls may come from any thread.
 */
#pragma once

#include <atomic>
#include <mutex>

#include "consensus/store.h"

namespace vecext::collection {
class Collection;
class TableOfContent;
}

namespace vecext::maintenance {
class RollbackGuard;
}

namespace vecext::peer {
class Network;
}

namespace vecext::dispatch {

namespace progress {
class Names;
}

class NameLease {
public:
	using Clock = std::chrono::steady_clock;
	using Keys = std::optional<std::vector<model::ShardKey>>; /* that a request uses; unset for all */

	/* The arguments outlive it. It answers other peers until the network stops. */
	NameLease(collection::TableOfContent &toc, consensus::Store &store, peer::Network &network,
			  maintenance::RollbackGuard &guard);

	/* The collection that the cluster means by the name. Throws kNotFound, kInternal if too few peers answer, or
	 * kUnavailable if this peer's tables are behind. It waits for the network's silence_timeout at most. */
	std::shared_ptr<collection::Collection> find(const std::string &name, const Keys &keys,
												 std::optional<uint64_t> timeout_seconds);

	/* Returns when no peer's find() goes by an older revision. Throws kTimeout if no majority has it by `until`. */
	void announce(model::Revision revision, Clock::time_point until);

	/* Tells the guard which mark the other peers know of this one. Waits a second at most. */
	void ask_for_mark();

private:
	static constexpr std::chrono::milliseconds kLength{1000};

	using NamesPtr = std::shared_ptr<const progress::Names>;

	/* Both give answers to a question that was asked at `oldest` or later. */
	NamesPtr held_since(Clock::time_point oldest); /* null if there are none */
	NamesPtr acquire(Clock::time_point oldest, Clock::time_point until);
	bool try_renewal(Clock::time_point until);
	std::string answer(std::string_view bytes, model::PeerId caller);

	collection::TableOfContent &toc_;
	consensus::Store &store_;
	peer::Network &network_;
	maintenance::RollbackGuard &guard_;

	std::timed_mutex renewing_; /* held while peers are asked; no handler takes it */
	std::mutex mutex_;
	NamesPtr names_; /* the newest answer of the last renewal */
	Clock::time_point asked_at_;
	std::atomic<Clock::time_point> revoked_at_{}; /* when this peer last knew that it lacked an announced change */
};

} /* namespace vecext::dispatch */
