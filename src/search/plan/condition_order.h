/*
 * condition_order.h: decides when a search tests each of its conditions.
 *
 * PostgreSQL's rule is that a condition that is not leakproof sees only rows that have passed all conditions of lower
 * security levels. A search has three stages, and keeps PostgreSQL's order within each. So it may move a condition to a
 * later stage only together with all those that must follow it.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* The stages in their order, as RestrictInfos. */
struct ConditionOrder {
	List *on_candidates;     /* on every row that the search meets, perhaps several times */
	RestrictInfo *on_result; /* on the nearest rows that pass those; may be null, or one of those too */
	List *once;              /* on each row that the search gives (run/volatile_quals.h) */
};

/* `conditions` are in the order that PostgreSQL gives a scan. `bound` is null, or one of them that costs less if it
 * waits for the result. Raises an internal error instead of returning an order that breaks the rule. */
ConditionOrder order_conditions(PlannerInfo *root, const List *conditions, RestrictInfo *bound);

/* ConditionOrder::once for conditions in any order: those that may have side effects, and those that must follow. */
List *volatile_conditions(PlannerInfo *root, const List *conditions);

} /* namespace vecext::search */
