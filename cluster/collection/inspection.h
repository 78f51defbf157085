/*
 * inspection.h: the health and the recall of a collection's indexes, and the digests of its rows.
 */
#pragma once

#include "collection/index_builds.h"
#include "collection/replica_reports.h"
#include "collection/state.h"
#include "model/database_figures.h"

namespace vecext::collection {

/* Both ask all peers that have a replica, and report those that fail. The first throws only if no
 * replica answers, the second if no replica of some shard does. */
ReplicaReports inspect_indexes(const State &state, const CollectionContext &context, const InspectHere &here,
							   const model::IndexesRequest &request, const model::ReadParams &params);
model::RecallReport measure_recall(const State &state, const CollectionContext &context, const InspectHere &here,
								   const model::RecallRequest &request, const model::ReadParams &params);

/* Throws the client's error if the vector is unknown or has no index. */
const shard::VectorColumn &indexed_vector(const shard::ShardSchema &schema, const std::string &name);

/* Of this node's replica. If there is none, the report has an error. */
model::ReplicaReport inspect_table(const State &state, const IndexBuilds &record, postgres::Pool &pool,
								   model::ShardId id, const model::Inspection &request, model::Deadline deadline);

/* Adds each dense vector that has a measured graph on this node, unless its shards are too small to use it. */
void add_expected_recalls(const State &state, postgres::Pool &pool, model::Deadline deadline,
						  model::VectorRecalls *recalls);

} /* namespace vecext::collection */
