/*
 * cost.h: what a scan of an inverted index costs, for the planner.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::inverted {

void inverted_cost_estimate(PlannerInfo *root, IndexPath *path, double loop_count, Cost *startup_cost, Cost *total_cost,
							Selectivity *selectivity, double *correlation, double *pages);

/* For an index of dense vectors: what the distance of a row of the table costs beyond what PostgreSQL counts. */
Cost uncounted_distance_cost(const IndexOptInfo *info);

/* The call behind a column that is a function in FROM. Any other operand stays as it is. */
Node *resolved_operand(PlannerInfo *root, Node *operand);

/* The share of an index's sparse vectors that a query like them overlaps. */
double usual_overlap_share(Relation index);

} /* namespace vecext::inverted */
