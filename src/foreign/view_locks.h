/*
 * view_locks.h: makes FOR UPDATE and FOR SHARE lock the rows below the view of a collection.
 *
 * The view of several shards is a UNION ALL. PostgreSQL silently locks nothing in one, and its recheck after a lock wait
 * can return another row of it. So the shards get row marks like the partitions of a table (see PostgreSQL's inherit.c).
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "nodes/pathnodes.h"
}

namespace vecext::foreign {

/* Does for a query with one source what the rewriter does for a view. */
void lock_rows_of_source(Query *query, const RowMarkClause *mark);

/* Whether the query's only source is the union of several shards. */
bool reads_several_shards(const Query *query);

/* For get_relation_info_hook. The first shard of a union adds the marks of all. */
void mark_rows_of_shards(PlannerInfo *root, const RelOptInfo *rel);

/* The place in the range table of the query's only item in FROM, or 0 if it has another FROM. */
int only_source(const Query *query);

} /* namespace vecext::foreign */
