/*
 * group_paths.h: lets the shards count, group and aggregate, for GROUP BY and DISTINCT on one foreign table.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::foreign {

/* GetForeignUpperPaths */
void add_group_paths(PlannerInfo *root, UpperRelationKind stage, RelOptInfo *input, RelOptInfo *output, void *extra);

} /* namespace vecext::foreign */
