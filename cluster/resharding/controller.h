/*
 * controller.h: takes the steps that belong to no single shard. It drops replicas that are leaving,
 * and advances migrations and the rebalance.
 *
 * Every peer has one, and that of Raft's leader acts. Each step checks the state that it changes, so
 * two controllers at once do no harm. All calls may come from any thread.
 */
#pragma once

#include <condition_variable>

#include "base/scheduling/periodic_task.h"
#include "consensus/store.h"

namespace vecext::peer {
class Network;
}

namespace vecext::resharding {

class Controller {
public:
	using Clock = std::chrono::steady_clock;

	/* Stop the store and the network before it ends. `method` is that of a rebalance's transfers.
	 * `is_saving` says at once whether a backup or snapshot reads this peer's tables. */
	Controller(consensus::Store &store, peer::Network &network, model::TransferMethod method,
			   std::function<bool()> is_saving);

	/* After this peer's replicas have seen the state. Never waits. */
	void see(const consensus::StatePtr &state);

private:
	struct Barrier {
		std::set<model::PeerId> passed, down; /* the others are slow */
	};

	/* Of the pauses of one migration. */
	struct Pauses {
		model::Stamp routing = 0; /* of the last */
		Clock::time_point until{}, next{};
		unsigned failed = 0;
	};

	void step();
	void tend(const model::ClusterState &state);
	void drop_leaving(const model::CollectionMetadata &seen);
	void tend_migration(const model::CollectionMetadata &seen, const model::Migration &migration);
	bool replace_silent_leaders(const model::Migration &migration, model::CollectionMetadata *collection) const;
	bool is_idle(model::PeerId peer) const;
	bool is_overdue(const model::CollectionMetadata &seen, const model::Migration &migration);
	void tend_rebalance(const model::ClusterState &seen);
	bool waits_for_backup(const model::ClusterState &state);
	bool is_anyone_saving(const model::ClusterState &state);
	Barrier barrier(const model::CollectionMetadata &seen, const std::set<model::ShardId> &shards);
	void await_revision(model::Revision revision);

	consensus::Store &store_;
	peer::Network &network_;
	const model::TransferMethod method_;
	const std::function<bool()> is_saving_;

	/* Only the thread uses these. */
	std::map<uint64_t, Pauses> pauses_;         /* by collection */
	std::optional<Clock::time_point> saved_at_; /* when a peer was last seen saving, unless none was since */

	std::mutex mutex_;
	std::condition_variable changed_;
	consensus::StatePtr state_;
	scheduling::PeriodicTask task_;
};

} /* namespace vecext::resharding */
