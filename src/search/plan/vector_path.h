/*
 * vector_path.h: the planner hook, which decides where a statement may use a vector index.
 *
 * The graph may miss rows. So it may give the first rows of an order (rows_wanted.h), and
 * the rows within a range where a miss does no harm (missed_rows.h). The hook adds paths of
 * Vector Search for these goals (search_goal.h), and removes PostgreSQL's plain scans of the
 * index, which end after hnsw.ef_search rows.
 *
 * An inverted index of sparse vectors or texts misses no row, so it can serve every order and bound.
 */
#pragma once

#include "search/plan/search_goal.h"

namespace vecext::search {

/* Defines vecext.enable_filtered_scan and registers the executor nodes. Once, from _PG_init. */
void define_filtered_scan();

/* Call it when the relation has PostgreSQL's own paths. */
void add_search_paths(PlannerInfo *root, RelOptInfo *rel, RangeTblEntry *rte);

/* Call it when a relation has its indexes. Partitions must know early which order is sought. */
void prepare_partition(PlannerInfo *root, RelOptInfo *rel);

/* An exact search in the order of `goal` for the current row of `outer`, or null if the statement allows none. */
Path *exact_search_for(PlannerInfo *root, SearchGoal goal, Relids outer);

} /* namespace vecext::search */
