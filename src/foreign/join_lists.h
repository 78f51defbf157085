/*
 * join_lists.h: lets the shards skip the rows that a join would drop.
 *
 * The foreign table gets the further condition `key = ANY (ARRAY(SELECT DISTINCT key FROM other WHERE ...))`. The join
 * stays as it is, and the condition changes no result.
 */
#pragma once

#include "foreign/remote_rel.h"

namespace vecext::foreign {

/* The conditions that a nested loop could hand down to the table, as RestrictInfos. */
List *key_joins(PlannerInfo *root, RelOptInfo *rel);

struct JoinList {
	Expr *condition;
	double share; /* of the table's rows that pass */
	SubPlan *plan;
};

/* For the joined table with the fewest keys. Unset if there is none whose list would pay. */
std::optional<JoinList> join_list(PlannerInfo *root, RelOptInfo *rel, const List *joins);

} /* namespace vecext::foreign */
