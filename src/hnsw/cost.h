/*
 * cost.h: what paths other than the plain index scan need of the index's cost model.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::hnsw {

/* What the distance of one row of the table costs beyond what PostgreSQL counts: its
 * arithmetic, and reading the vector from TOAST. */
Cost uncounted_distance_cost(PlannerInfo *root, const IndexOptInfo *index);

} /* namespace vecext::hnsw */
