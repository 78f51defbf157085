/*
 * id_conditions.h: plans comparisons of a point_id with an integer or a uuid.
 *
 * `id = x` becomes `id = key(x)`, so that indexes, hash joins and merge joins of point_id serve it. The key of a
 * negative number equals no id. An index on x serves the join too.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* The same for `id = ANY (x)` and `id <> ALL (x)`. `id IN (...)`, which the parser has turned into OR, becomes ANY.
 * Any other condition is returned as it is. */
Expr *as_id_list(PlannerInfo *root, Expr *condition);

/* The RestrictInfos that a nested loop can hand down to the relation. Of those that follow from equivalence classes,
 * only the ones for a member that `matches`. */
List *movable_join_conditions(PlannerInfo *root, RelOptInfo *rel, ec_matches_callback_type matches);

/* Whether the function gives the key of an integer or a uuid. It never fails. */
bool makes_id_key(Oid function);

/* For a plain table whose usual paths are made. */
void add_id_paths(PlannerInfo *root, RelOptInfo *rel);

} /* namespace vecext::search */
