/*
 * reorder_path.h: plans the node Vector Reorder (search/run/reorder.h).
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "nodes/pathnodes.h"
}

namespace vecext::search {

/* Puts the node into a path of the final relation, below all nodes that count rows or rely on their order.
 * A path that sorts all rows anyway stays as it is. Requires reads_first_rows(). */
Path *with_reorder(PlannerInfo *root, RelOptInfo *final_rel, Path *path);

/* Whether with_reorder() has put the node into a path. */
bool has_reorder(Path *path);

} /* namespace vecext::search */
