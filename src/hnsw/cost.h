/*
 * cost.h: what paths other than the plain index scan need of the index's cost model.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::hnsw {

/* In a plain layout, the share of a node's neighbours that were not met before. It falls as a
 * search goes on: a walk under a filter has 160 steps or more. */
constexpr double kFreshInScan = 0.5, kFreshInWalk = 0.25;

/* What the distance of one row of the table costs beyond what PostgreSQL counts: its
 * arithmetic, and reading the vector from TOAST. */
Cost uncounted_distance_cost(PlannerInfo *root, const IndexOptInfo *index);

} /* namespace vecext::hnsw */
