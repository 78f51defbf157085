/*
 * replica_reports.h: gathers the reports of an inspection from all peers, and sums them up.
 */
#pragma once

#include <functional>

#include "collection/state.h"
#include "shard/wire/inspection_wire.h"

namespace vecext::collection {

using ReplicaReports = std::vector<model::ReplicaReport>;
using InspectHere = std::function<ReplicaReports(const shard::InspectionCall &, model::Deadline)>;

/* A report for each replica, by shard and then by peer. All peers work at the same time. The error
 * of a peer becomes that of its replicas. `network` is null on a single node. */
ReplicaReports gather_reports(const State &state, peer::Network *network, const InspectHere &here,
							  const model::Placement &placement, const model::Inspection &request,
							  model::Deadline deadline);

/* Sets is_searched, as for a search of all shards. */
void mark_searched_indexes(const shard::ShardSchema &schema, ReplicaReports *reports);

/* For each ef, the mean over a shard's replicas, and then over the shards by their points. Throws
 * the error of a shard that no replica has measured, because the mean would hide that shard. */
std::vector<double> mean_recall(const ReplicaReports &reports, size_t efs);

} /* namespace vecext::collection */
