/*
 * shard_comparison.h: compares the replicas of a shard, one page of ids at a time, while updates go on.
 *
 * Replicas at the same position must have the same rows. If their positions differ, the unequal rows are
 * read again. Such a row is damaged if it is still unequal, although no replica's journal has touched it
 * since a position that all have passed. So an update on its way is never taken for damage.
 */
#pragma once

#include <functional>

#include "model/replica_comparison.h"

namespace vecext::collection {

/* Returns a report for each replica of the placement. It fills in the request's columns. */
using DigestSource =
	std::function<std::vector<model::ReplicaReport>(const model::ShardPlacement &, model::DigestRequest)>;

/* Names at most `limit` points. A replica that fails is left out from then on. */
model::ShardComparison compare_shard(model::ShardId shard, const model::ShardPlacement &placement, uint64_t limit,
									 const DigestSource &source);

} /* namespace vecext::collection */
