/*
 * range_share.h: which share of an index lies within a distance of a query. PostgreSQL has
 * no statistics of distances, so up to 64 nodes are drawn at random and measured. The same
 * index and query always give the same answer.
 */
#pragma once

#include "search/plan/distance_forms.h"
#include "hnsw/search/index_search.h"

namespace vecext::pg {

/* The share of a range that no node of the sample lies in: what PostgreSQL takes for BETWEEN. */
constexpr double kTightShare = 0.005;
constexpr double kUnknownShare = -1;

/* The graph distance of an SQL distance, plus what rounding may take away. */
float graph_distance(Metric metric, double distance);

/* For the executor, after prepare_search(). `range` is a graph distance. kUnknownShare if
 * the graph has too few nodes. */
double share_within(IndexSearch *search, float range);

/* For the planner. Rows of the table stand in for a query that is not known yet.
 * kUnknownShare also if the bound is not known yet, or the user may not read all of the table. */
double estimate_share(PlannerInfo *root, const DistanceRange &range);

} /* namespace vecext::pg */
