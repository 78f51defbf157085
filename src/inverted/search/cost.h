/*
 * cost.h: what a scan of an inverted index costs, for the planner.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::inverted {

void inverted_cost_estimate(PlannerInfo *root, IndexPath *path, double loop_count, Cost *startup_cost, Cost *total_cost,
							Selectivity *selectivity, double *correlation, double *pages);

} /* namespace vecext::inverted */
