/*
 * condition_order.cpp: see condition_order.h.
 */
#include "search/plan/condition_order.h"

#include "search/plan/query_level.h"

namespace vecext::search {

namespace {

bool must_follow(const RestrictInfo *condition, const RestrictInfo *other)
{
	return condition->security_level > other->security_level && !condition->leakproof;
}

/* Those of `conditions` that must follow `other`. */
List *followers_of(const RestrictInfo *other, const List *conditions)
{
	List *followers = NIL;
	ListCell *cell = nullptr;
	foreach (cell, conditions)
		if (must_follow(lfirst_node(RestrictInfo, cell), other))
			followers = lappend(followers, lfirst(cell));
	return followers;
}

/* This is no Assert, because a wrong order shows hidden rows in a production build too. */
void check_security_levels(const ConditionOrder &order)
{
	List *sequence = list_copy(order.on_candidates);
	if (order.on_result != nullptr)
		sequence = list_append_unique_ptr(sequence, order.on_result);
	const RestrictInfo *highest_leaky = nullptr;
	ListCell *cell = nullptr;
	foreach (cell, list_concat(sequence, order.once)) {
		const RestrictInfo *condition = lfirst_node(RestrictInfo, cell);
		if (highest_leaky != nullptr && must_follow(highest_leaky, condition))
			elog(ERROR, "a condition of security level %u would be tested before one of level %u",
				 highest_leaky->security_level, condition->security_level);
		if (!condition->leakproof)
			highest_leaky = condition;
	}
}

} /* namespace */

List *volatile_conditions(PlannerInfo *root, const List *conditions)
{
	List *volatiles = NIL;
	const RestrictInfo *lowest = nullptr;
	ListCell *cell = nullptr;
	foreach (cell, conditions) {
		RestrictInfo *condition = lfirst_node(RestrictInfo, cell);
		if (!is_volatile(root, condition->clause))
			continue;
		volatiles = lappend(volatiles, condition);
		if (lowest == nullptr || condition->security_level < lowest->security_level)
			lowest = condition;
	}
	return lowest != nullptr ? list_union_ptr(volatiles, followers_of(lowest, conditions)) : NIL;
}

ConditionOrder order_conditions(PlannerInfo *root, const List *conditions, RestrictInfo *bound)
{
	ConditionOrder order = {};
	const List *volatiles = volatile_conditions(root, conditions);
	ListCell *cell = nullptr;
	foreach (cell, conditions) {
		List *&stage = list_member_ptr(volatiles, lfirst(cell)) ? order.once : order.on_candidates;
		stage = lappend(stage, lfirst(cell));
	}
	if (list_member_ptr(order.on_candidates, bound)) {
		order.on_result = bound;
		if (followers_of(bound, order.on_candidates) == NIL)
			order.on_candidates = list_delete_ptr(order.on_candidates, bound);
	}
	check_security_levels(order);
	return order;
}

} /* namespace vecext::search */
