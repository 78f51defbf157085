/*
 * unfit_indexes.h: lets EXPLAIN say why the index on a sorted column is not used.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* Runs `explain`, which plans and prints one query, and adds what note_unfit_index() has found meanwhile. */
void explain_with_unfit_indexes(ExplainState *es, void (*explain)(void *), void *argument);

/* Notes an index that has the column of ORDER BY, if none has its operator and direction. Only under EXPLAIN. */
void note_unfit_index(PlannerInfo *root, const RelOptInfo *rel);

/* Likewise for a search that wants the rows without a vector first, if its index is a graph that has left some out. */
void note_null_rows(PlannerInfo *root, const IndexOptInfo *index);

} /* namespace vecext::search */
