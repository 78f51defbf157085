/*
 * parallel_lateral.h: lets parallel workers share a LATERAL join that searches once for each row of a table.
 *
 * PostgreSQL keeps every subquery with a LIMIT in the leader, because workers could get different rows from it. That
 * does no harm if the subquery runs anew for each outer row, and each outer row goes to one process.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* Does nothing unless `rel` is such a subquery. Call it when the relation has its paths. */
void share_lateral_searches(PlannerInfo *root, RelOptInfo *rel, const RangeTblEntry *rte);

} /* namespace vecext::search */
