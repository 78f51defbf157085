/*
 * upkeep.h: plans the rebalances that nobody has asked for. All functions are pure.
 *
 * A plan has only moves, so each replica stays until its replacement is active. It names a shard once,
 * and may leave work for the next plan. No replica moves to a peer outside the placement of its shard key.
 * All that a plan gives a peer fits on its disk, with the indexes and the log.
 */
#pragma once

#include "model/cluster_state.h"

namespace vecext::collection {

struct ShardSize {
	uint64_t bytes = 0, points = 0; /* the bytes are without indexes */
	uint64_t index_bytes = 0;

	uint64_t total() const { return bytes + index_bytes; }
};

struct DiskRoom {
	uint64_t bytes = 0;  /* until the peer refuses new data */
	uint64_t log = 0;    /* the most that its write-ahead log can grow by */
	uint64_t margin = 0; /* balancing leaves this much for updates */
};

using ShardSizes = std::map<std::pair<uint64_t, model::ShardId>, ShardSize>; /* by the collection's number */

/* What the planning peer has found out about the others. */
struct Survey {
	std::set<model::PeerId> silent{};
	std::set<model::PeerId> away{};  /* those that have been silent for too long */
	std::set<model::PeerId> roomy{}; /* they have told their sizes, and are within their quota */
	ShardSizes sizes{};
	std::map<model::PeerId, DiskRoom> rooms{}; /* of the peers that know theirs */
	uint64_t arrived = 0;                      /* the size of the new table on the target of the running move */
};

/* Moves the replicas of the peers that are away, first those of the shards with the fewest running ones.
 * It leaves a replica that has no running source, or nowhere to go. */
model::PlannedMoves plan_healing(const model::ClusterState &state, const Survey &survey);

/* Separates replicas that share a zone, and then evens out the peers' bytes. It moves only healthy shards. */
model::PlannedMoves plan_balancing(const model::ClusterState &state, const Survey &survey);

/* Ends the running rebalance if it stands in the way, or if an automatic move no longer fits. Shortens a healing
 * whose peer is back. Returns what happened, or "" for nothing. */
std::string revise_rebalance(model::ClusterState *state, const Survey &survey);

} /* namespace vecext::collection */
