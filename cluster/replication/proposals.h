/*
 * proposals.h: commits the changes of placements that this peer's replicas propose.
 *
 * Those that wait at the same time share a transaction, so a dead peer costs about one commit
 * however many shards it had. Safe to use from many threads.
 */
#pragma once

#include "consensus/store.h"
#include "replication/options.h"
#include "replication/scheduler.h"
#include "shard/local_replicas.h"

namespace vecext::peer {
class Network;
}

namespace vecext::replication {

/* Null if the state does not have the shard. */
std::shared_ptr<const model::ShardPlacement> find_placement(const model::ClusterState &state,
															const shard::ShardAddress &address);

class Proposals {
public:
	/* Stop the scheduler before any of these ends. */
	Proposals(consensus::Store &store, peer::Network &network, Scheduler &scheduler, const Options &options)
		: store_(store), network_(network), scheduler_(scheduler), options_(options)
	{
	}

	/* Never waits. Another thread calls `ended`, with true if the proposal is known to be committed. */
	void submit(shard::ShardAddress address, replica::Proposal proposal, std::function<void(bool)> ended);

	/* No proposal is committed while this is set. */
	void suspend(bool suspends) { is_suspended_ = suspends; }
	bool is_suspended() const { return is_suspended_; }

private:
	struct Waiting {
		shard::ShardAddress address;
		replica::Proposal proposal;
		std::function<void(bool)> ended;
		bool is_applied = false; /* by the last edit */
	};

	void commit_batch();
	bool applies(const Waiting &waiting, const model::ClusterState &state) const;
	bool has_room_for_repair(const model::Placement &shards, model::PeerId from, model::PeerId to) const;
	void apply(std::vector<Waiting> &batch, model::ClusterState *state) const;

	consensus::Store &store_;
	peer::Network &network_;
	Scheduler &scheduler_;
	const Options options_;
	std::atomic<bool> is_suspended_ = false;
	std::mutex mutex_;
	std::deque<Waiting> waiting_;
	bool is_failing_ = false; /* only the lane's thread uses it */
};

} /* namespace vecext::replication */
