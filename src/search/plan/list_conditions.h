/*
 * list_conditions.h: finds the conditions whose lists of keys are known only at run time (run/list_filter.h).
 *
 * PostgreSQL makes no join of IN or EXISTS in a policy or below OR. It hashes the subquery, gives it to no index, and
 * expects half of the rows to pass. In `= ANY (array)` it expects ten keys, and compares each row with all of them.
 * For Vector Search, all of these become `= ANY (list)`. Other plans keep the conditions as they are.
 *
 * No index answers an OR with a *fixed* branch, which reads no column, as in `is_admin() OR owner = me()`. Vector Search
 * tests that branch first, and can use a bitmap of the others if it is false. So such an OR counts here too.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

struct ListCondition {
	RestrictInfo *given;
	Expr *clause; /* true for the same rows */
	List *terms;  /* encoded */
};

/* ListConditions for the relation's own conditions, other than volatile ones and those that the others imply. */
List *list_conditions(PlannerInfo *root, const RelOptInfo *rel);

/* For a subplan that a join implies, or null if it is no list. Without a cheap lookup, all rows pass while a
 * long list is not fetched. */
ListCondition *implied_list_condition(PlannerInfo *root, const RelOptInfo *rel, RestrictInfo *implied);

/* Null if `given` has no list. */
const ListCondition *find_list_condition(const List *conditions, const RestrictInfo *given);

/* The RestrictInfos of `given` that have no list. */
List *without_lists(const List *conditions, const List *given);

/* The condition for single rows. Each EXISTS takes PostgreSQL's plan that looks up one key, if that is cheap. */
Expr *with_lookups(const PlannerInfo *root, Expr *condition);

/* Whether it is an OR with a fixed branch. */
bool has_bypass(const ListCondition &condition);

/* Further RestrictInfos that an index may answer before all policies. They hold unless ListFilter::is_bypassed(). */
List *index_conditions(PlannerInfo *root, const RelOptInfo *rel, const ListCondition &condition);

} /* namespace vecext::search */
