/*
 * replica_reports.h: gathers the reports of an inspection from all peers, and sums them up.
 */
#pragma once

#include <functional>

#include "postgres/connection.h"
#include "shard/wire/inspection_wire.h"
#include "shard/shard_schema.h"

namespace vecext::peer {
class Network;
}

namespace vecext::collection {

using ReplicaReports = std::vector<model::ReplicaReport>;

struct Inspector {
	model::PeerId self = 0;
	peer::Network *network = nullptr; /* null on a single node */
	std::function<ReplicaReports(const shard::InspectionCall &)> inspect_here;
};

/* A report for each replica, by shard and then by peer. Each peer gets `call` with its own shards, and
 * all work at the same time. The error of a peer becomes that of its replicas. */
ReplicaReports gather_reports(const Inspector &inspector, const model::Placement &placement,
							  const shard::InspectionCall &call, postgres::Deadline deadline);

/* Sets is_searched, as for a search of all shards. */
void mark_searched_indexes(const shard::ShardSchema &schema, ReplicaReports *reports);

/* For each ef, the mean over a shard's replicas, and then over the shards by their points. Throws
 * the error of a shard that no replica has measured, because the mean would hide that shard. */
std::vector<double> mean_recall(const ReplicaReports &reports, size_t efs);

} /* namespace vecext::collection */
