/*
 * rows_wanted.h: how many rows a query reads in its order.
 *
 * A search of the graph gives the first rows of an order, never all of them. The planner
 * takes every path to give all. So a path through the graph is right only where a LIMIT
 * ends the reading, and nothing between the scan and that LIMIT reads all its input.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* Whether the rows of this level are those that a LIMIT counts: neither gathered into groups nor multiplied. */
bool hands_rows_on(const PlannerInfo *root);

/* Whether it is row_number(), rank() or dense_rank(). */
bool is_rank(Node *expression);

/* Those of one query. Empty if it has no LIMIT that may be evaluated once more. */
List *limit_and_offset(const Query *query);

/* Whether a LIMIT, of this level or around it, or a cutoff (cutoff.h) ends the reading of rows in the
 * order of query_pathkeys. A cursor is no such end: it may be read to its last row. */
bool reads_first_rows(PlannerInfo *root);

/* Whether one table is sorted in a subquery, and the level around it filters those rows under a LIMIT. */
bool may_end_at_outer_limit(PlannerInfo *root);

/* That LIMIT and its OFFSET, where they are known only when the plan is run (LIMIT $1 of a
 * prepared statement), or the LIMIT ALL of this level; else empty. For a cutoff, its counts. */
List *late_limit(PlannerInfo *root);

/* Expressions whose sum is the number of rows that this LIMIT and the OFFSETs up to it take. One is NULL if
 * that may be all rows. Requires reads_first_rows(). */
List *counts_of_limit(PlannerInfo *root);

/* Whether an aggregate of this level, or a window function of this level or around it, looks
 * at all rows before the first is returned, as array_agg(id ORDER BY v <-> q), count(*) OVER ()
 * and percent_rank() do. Then no setting makes a search of the graph right. */
bool aggregates_all_rows(const PlannerInfo *root);

/* Tells the planner that ORDER BY row_number() OVER (ORDER BY x) is ORDER BY x, and the same
 * of rank() and dense_rank(). Else it sorts all rows once more before the LIMIT. */
void order_by_window_of_rank(PlannerInfo *root);

/* The rest are estimates: a search that is asked for more rows goes on. */

/* Rows that will be asked for, 0 when unknown. */
double rows_wanted(const PlannerInfo *root);

/* Rows that are likely to be read, 0 when unknown: as many as the least LIMIT has, of
 * this level or around it. A cursor's share tells nothing of one. */
double rows_read(const PlannerInfo *root);

/* Among these, the rows read beyond those of the LIMIT: a sort by further keys, WITH
 * TIES and window functions look where equal distances end. */
double rows_ahead(const PlannerInfo *root);

} /* namespace vecext::search */
