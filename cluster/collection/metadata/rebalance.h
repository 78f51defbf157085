/*
 * rebalance.h: plans the transfers that spread replicas over the peers, and starts them one at a
 * time. All functions are pure.
 */
#pragma once

#include "collection/metadata/placement.h"

namespace vecext::collection {

/* Null if the shard is gone. */
const model::ShardPlacement *placement_for(const model::ClusterState &state, const model::PlannedMove &move);

/* A key's placement comes first. Only a drained replica leaves it, if it has nowhere else to go.
 * Next, a shard's replicas are spread over the zones. Where both leave the choice, this holds.
 * Afterwards the numbers of replicas on two peers differ by at most one, in each collection and over
 * all. No replica moves twice. Unreachable peers and listeners get nothing, and keep what they have
 * unless they are drained. Full peers only give. The moves have no sizes. Throws bad_request. */
model::PlannedMoves plan_rebalance(const model::ClusterState &state, const model::RebalanceRequest &request,
								   const UnfitPeers &unfit);

void refuse_second_rebalance(const model::ClusterState &state);

/* Notes the end of the running transfer, or starts the next. Returns what happened, or "" for nothing. */
std::string advance_rebalance(model::ClusterState *state, model::TransferMethod method);

/* Also aborts its transfer. False if none was running. */
bool stop_rebalance(model::ClusterState *state);

} /* namespace vecext::collection */
