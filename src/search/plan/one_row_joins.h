/*
 * one_row_joins.h: searches whose query comes from a joined relation, as in "more like this".
 *
 * PostgreSQL takes the order of a nested loop from its outer side. If that has at most one row, the loop also has
 * the order of its inner side, which can then be a search. It is exact, like the sort that it replaces.
 */
#pragma once

#include "search/plan/distance_forms.h"

namespace vecext::search {

/* The relation that the query of `form` is taken from, if it cannot have two rows; else null. */
RelOptInfo *one_row_source(PlannerInfo *root, const DistanceForm &form);

/* Call it when an inner join has PostgreSQL's own paths for these sides. */
void add_one_row_join(PlannerInfo *root, RelOptInfo *join, RelOptInfo *outer, RelOptInfo *inner,
					  JoinPathExtraData *extra);

} /* namespace vecext::search */
