/*
 * join_keys.h: lets a search skip the rows that a join would drop.
 *
 * Below a join, a search must measure and return every row in order, although most may find no partner. So the search
 * gets the further condition `key IN (SELECT key FROM other WHERE ...)`, which list_conditions.h turns into a list.
 * The join stays as it is, and the condition changes no result.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

struct JoinKeys {
	List *conditions = NIL; /* such RestrictInfos; a subquery has the keys of its own table's joins too */
	/* No other join is likely to drop many rows, and all joins can keep the order of the search. */
	bool are_complete = false;
};

/* The search runs for each row of the `outer` relations, so it has the conditions of those joins already. */
JoinKeys join_keys(PlannerInfo *root, const RelOptInfo *rel, Relids outer);

/* Call it when the paths of any table are complete. */
void discount_lookups_of_keys(const PlannerInfo *root, RelOptInfo *rel);

/* Whether array_of_keys() can read the table a second time. */
bool can_list_keys(const PlannerInfo *root, const RelOptInfo *other);

/* The parameter of a new InitPlan: up to `most` distinct values of `key` in the rows that pass the table's conditions. */
Expr *array_of_keys(PlannerInfo *root, const RelOptInfo *other, Expr *key, int64 most);

} /* namespace vecext::search */
