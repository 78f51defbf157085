/*
 * range_share.h: which share of an index lies within a distance of a query. PostgreSQL has
 * no statistics of distances, so up to 64 nodes are drawn at random and measured. The same
 * index and query always give the same answer.
 */
#pragma once

#include "hnsw/search/index_search.h"

namespace vecext::search {

/* The share of a range that no node of the sample lies in: what PostgreSQL takes for BETWEEN. */
constexpr double kTightShare = 0.005;
constexpr double kUnknownShare = -1;

/* The graph distance of an SQL distance, plus what rounding may take away. */
float graph_distance(const hnsw::IndexReader &reader, double distance);

/* For the executor, after prepare_search(). `range` is a graph distance. kUnknownShare if
 * the graph has too few nodes. */
double share_within(hnsw::IndexSearch *search, float range);

/* For the planner, which holds a lock on the index. `distance` is an SQL distance. `query` is
 * null where it is not known. */
double sample_index(Oid index_id, bool by_cosine, const Const *query, double distance);

} /* namespace vecext::search */
