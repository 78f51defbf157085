/*
 * view_locks.h: makes FOR UPDATE and FOR SHARE lock the rows below the view of a collection.
 *
 * The view of several shards is a UNION ALL, in which PostgreSQL silently locks nothing. So each branch gets its own
 * clause. A branch locks all rows that pass the conditions which the planner moves into it.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::foreign {

/* Does for a query with one source what the rewriter does for a view. */
void lock_rows_of_source(Query *query, const RowMarkClause *mark);

/* Whether the query's only source is the union of several shards. */
bool reads_several_shards(const Query *query);

/* For the planner's hook. It visits the subqueries too. */
void lock_rows_of_shards(Query *query);

/* Its place in the range table, or 0. */
int only_source(const Query *query);

} /* namespace vecext::foreign */
