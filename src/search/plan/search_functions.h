/*
 * search_functions.h: lets list_lookups.h see into an SQL function that takes a vector.
 *
 * PostgreSQL inlines such a function too, but no hook runs between that step and the planning of IN. Only the
 * statement's own FROM list is inlined here. A subquery may never be planned, and then its arguments must not be computed.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* Changes the query and the planner's options in place. Unless the result is null, the plan needs its invalItems and its
 * dependsOnRole. */
const PlannerGlobal *inline_search_functions(Query *query, ParamListInfo parameters, int *options);

} /* namespace vecext::search */
