/*
 * local_reads.h: lets a peer that holds every shard read a collection from its own tables.
 *
 * Its view has this form, in which the condition changes nothing by itself:
 *
 *   SELECT columns FROM foreign_table WHERE true OR EXISTS (local query WHERE (SELECT read_locally(table, obstacle)))
 *
 * While the obstacle is NULL and no writes are pending, a planner hook puts the local query in the place of the
 * foreign table. The rewriter has already locked its tables and applied their policies. read_locally() checks again in
 * the statement's snapshot.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "optimizer/planner.h"
}

namespace vecext::foreign {

/* Chooses the sources of the views, and passes the other arguments to `plan`. */
PlannedStmt *plan_with_local_reads(planner_hook_type plan, Query *query, const char *text, int options,
								   ParamListInfo parameters);

} /* namespace vecext::foreign */
