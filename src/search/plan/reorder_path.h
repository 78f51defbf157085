/*
 * reorder_path.h: plans the nodes Vector Reorder and Vector Cutoff (search/run/reorder.h).
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "nodes/pathnodes.h"
}

namespace vecext::search {

/* A node that hands on the rows of its input and knows the counts of the LIMIT. It costs what its input does, because
 * the paths above have their costs already. */
CustomPath *path_over(PlannerInfo *root, RelOptInfo *upper_rel, Path *input, const CustomPathMethods *methods);
Plan *plan_over(const List *inputs, const CustomPath *path, List *columns, List *encoded,
				const CustomScanMethods *methods);

/* Puts Vector Reorder into a path of the final relation, below all nodes that count rows or rely on their order.
 * A path that sorts all rows anyway stays as it is. Requires reads_first_rows(). */
Path *with_reorder(PlannerInfo *root, RelOptInfo *final_rel, Path *path);

/* Whether with_reorder() has put the node into a path. */
bool has_reorder(Path *path);

/* Vector Cutoff over rows in the order of cutoff_of(), of which `share` are likely to be read. It may add columns. */
Path *make_cutoff_path(PlannerInfo *root, RelOptInfo *upper_rel, Path *input, double share);

} /* namespace vecext::search */
