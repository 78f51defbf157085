/*
 * list_lookups.h: spares a search the fetching of a long list in `key IN (SELECT ...)`.
 *
 * In a policy or below OR, PostgreSQL plans IN only as a whole list. For EXISTS it also plans the lookup of one row's
 * key, and Vector Search chooses between the two while it runs (run/key_list.h). So in a search for the nearest
 * rows or within a bound, a simple IN becomes EXISTS. The two differ only in NULL and false, and both reject the row.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* Changes the query in place, before it is planned. */
void allow_list_lookups(Query *query);

/* Keeps all other plans from choosing those lookups. They would choose by estimates, and might scan a table for each
 * row. Call it for each table before its conditions get their costs. */
void reserve_lookups(PlannerInfo *root, const RelOptInfo *rel);

} /* namespace vecext::search */
