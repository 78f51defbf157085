/*
 * plans.h: turns the chosen path into a Foreign Scan (scan.h).
 */
#pragma once

#include "pg/compat.h"

namespace vecext::foreign {

/* GetForeignPlan */
ForeignScan *make_plan(PlannerInfo *root, RelOptInfo *planned, Oid table, ForeignPath *path, List *result,
					   List *clauses, Plan *outer);

} /* namespace vecext::foreign */
