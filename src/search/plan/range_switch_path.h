/*
 * range_switch_path.h: keeps two plans for a bound on a distance beside another order.
 *
 * In `WHERE d < r ORDER BY id LIMIT 10`, a tight bound needs a search and a sort. A loose one needs the index on `id`.
 * The wrong plan reads the whole table, so the node Vector Switch (run/range_switch.h) chooses when the statement runs.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* For the stage UPPERREL_ORDERED. It may replace all paths of `ordered`. */
void add_range_switch(PlannerInfo *root, const RelOptInfo *input, RelOptInfo *ordered);

} /* namespace vecext::search */
