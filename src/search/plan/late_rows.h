/*
 * late_rows.h: keeps the rows that a search finds late, where a join filters its rows.
 *
 * A join reads more rows than LIMIT has, so the search is repeated for more. It may then
 * find a row nearer than one it has returned. To leave that row out could make the result
 * too short. So the node returns it out of order, and the rows are sorted once more above
 * the LIMIT.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* Whether this level sorts again after its LIMIT if a search gives its order. Nothing but
 * joins may stand between the two, since other nodes rely on the order. */
bool sorts_after_limit(const PlannerInfo *root);

/* Sets the planner hook that adds the sort. Once, at load. */
void define_late_rows();

} /* namespace vecext::search */
