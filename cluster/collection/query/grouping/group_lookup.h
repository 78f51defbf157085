/*
 * group_lookup.h: with_lookup, which gives each group the point that its id names.
 */
#pragma once

#include "collection/query/shard_reads.h"

namespace vecext::collection {

/* It leaves out ids that name no point: negative numbers, and texts that are no UUIDs. */
model::RetrieveRequest lookup_request(const model::WithLookup &lookup, const std::vector<model::PointGroup> &groups);

/* If several shard keys of `reads` have an id, the key of the group's best hit is preferred. */
void add_lookups(const ShardReads &reads, const model::RetrieveRequest &request,
				 std::vector<model::PointGroup> *groups);

} /* namespace vecext::collection */
