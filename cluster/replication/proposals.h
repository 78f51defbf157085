/*
 * proposals.h: commits the changes of placements that this peer's replicas propose.
 *
 * Those that wait at the same time share a transaction, so a dead peer costs about one commit
 * however many shards it had. Safe to use from many threads.
 */
#pragma once

#include "consensus/store.h"
#include "replication/scheduler.h"
#include "shard/local_replicas.h"

namespace vecext::replication {

/* Null if the state does not have the shard. */
std::shared_ptr<const model::ShardPlacement> find_placement(const model::ClusterState &state,
															const shard::ShardAddress &address);

class Proposals {
public:
	/* Stop the scheduler before any of the three ends. */
	Proposals(consensus::Store &store, Scheduler &scheduler) : store_(store), scheduler_(scheduler) {}

	/* Never waits. Another thread calls `ended`, whatever the outcome. */
	void submit(shard::ShardAddress address, replica::Proposal proposal, std::function<void()> ended);

private:
	struct Waiting {
		shard::ShardAddress address;
		replica::Proposal proposal;
		std::function<void()> ended;
	};

	void commit_batch();
	static void apply(const std::vector<Waiting> &batch, model::ClusterState *state);

	consensus::Store &store_;
	Scheduler &scheduler_;
	std::mutex mutex_;
	std::deque<Waiting> waiting_;
	bool is_failing_ = false; /* only the lane's thread uses it */
};

} /* namespace vecext::replication */
