/*
 * count_path.h: offers the node Match Count (run/count_scan.h).
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* Adds paths if the query needs no column of the table, and its only condition is @@ or &&.
 * The scan must lie below an aggregate or in a subplan. */
void add_count_paths(PlannerInfo *root, RelOptInfo *rel);

} /* namespace vecext::search */
