/*
 * group_search.h: a query in groups, as one or several plain queries: first until
 * there are enough groups, each query leaving out the groups that are full; then until
 * the best of them are full, by queries that ask for the groups that are not. A query
 * also leaves out what it would find again of the points that were found before.
 *
 * Where the query is a walk through an index the first query goes on from point to
 * point until the groups are full, and mostly is the only one. Shards know nothing of
 * each other's groups: with several of them it finds as many points as a plain query,
 * and two more look farther for points of the groups that are not full.
 *
 * There are at most kMostGroupQueries of the first kind and as many of the second, so
 * that a group may stay smaller than it could be; after one that finds less than its
 * limit there is nothing more to find. MMR and a sample are asked for once.
 *
 * As in Qdrant, the limits of all prefetches are multiplied by the size of a group, and
 * the conditions of each query reach its prefetches. See group_prefetches.h.
 */
#pragma once

#include "collection/query/grouping/group_collector.h"
#include "shard/read_request.h"

namespace vecext::collection {

inline constexpr int kMostGroupQueries = 5;

using PlainQuery = std::function<std::vector<model::ScoredPoint>(const model::QueryRequest &, const shard::Sieve &)>;

/* Whether the plain query walks an index in order of distance, so that to look at the
 * next nearest points costs less than to search for those that match; through how
 * many shards' indexes. Only one shard's can fill groups (shard::GroupFill). */
enum class Walks : uint8_t { kNo, kOneShard, kShards };

/* The groups, their hits without payload and vectors. */
std::vector<model::PointGroup> search_groups(const model::QueryGroupsRequest &request, const HitOrder &before,
											 const PlainQuery &query, Walks walks);

} /* namespace vecext::collection */
