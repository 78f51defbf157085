/*
 * selective_joins.h: sorts the rows of a join that keeps few, instead of searching the graph below it.
 *
 * A search is priced before the join's size is known, as the alternative to measuring the whole table.
 * But a sort measures only the joined rows, while the search must be repeated until enough rows have joined.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* Removes all paths of `ordered` but the cheapest sort, if that is cheaper than the search. */
void prefer_sort_after_join(PlannerInfo *root, const RelOptInfo *joined, RelOptInfo *ordered);

} /* namespace vecext::search */
