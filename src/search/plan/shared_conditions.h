/*
 * shared_conditions.h: lets an index that shares its statistics answer @@ under row-level security.
 *
 * PostgreSQL gives an index only leakproof conditions before the policies. @@ is not declared so, because its
 * number of matches tells about hidden rows. With share_statistics, the owner has accepted that.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* Marks such conditions as leakproof, and adds the paths that this allows. */
void add_shared_paths(PlannerInfo *root, RelOptInfo *rel);

} /* namespace vecext::search */
