/*
 * query_level.h: facts about the level of a query that is being planned.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

struct QueryPlace {
	enum class Kind {
		kStatement, /* there is no outer level */
		kRelation,  /* in FROM, or an arm of a set operation */
		kWith,      /* a WITH query that is not inlined */
		kSubLink,   /* in an expression */
		kMinMax,    /* the ORDER BY ... LIMIT 1 that PostgreSQL tries for min() and max() */
	};
	Kind kind;
	Index relation;   /* kRelation: in the outer range table; the whole UNION ALL for an arm of one */
	const char *name; /* kWith */
};

/* Where a subquery stands in the query around it. That follows from how far the planning of the
 * outer level has come, so the answer holds only while the subquery's paths are being made. */
QueryPlace place_of(const PlannerInfo *root);

/* Whether a query has a LIMIT other than ALL. A parameter may still turn out to be NULL. */
bool has_limit(const Query *query);

inline bool has_joins(const PlannerInfo *root)
{
	return bms_membership(root->all_baserels) == BMS_MULTIPLE;
}

/* The relation as the query names it, of which `rel` may be a partition. */
inline Relids named_relation(const RelOptInfo *rel)
{
	return IS_OTHER_REL(rel) ? rel->top_parent_relids : rel->relids;
}

/* Whether `test` holds for an expression or any of its parts, outside of subqueries. */
template <class Test> bool has_node(const void *expression, Test test)
{
	auto *node = static_cast<Node *>(const_cast<void *>(expression));
	const pg::NodeTest visit = [](Node *part, void *own) { return has_node(part, *static_cast<Test *>(own)); };
	return node != nullptr && (test(node) || pg::walk_expression(node, visit, &test));
}

/* Whether row-level security keeps rows from the query. */
bool hides_rows(const PlannerInfo *root);

/* As contain_volatile_functions(), which does not look into subqueries that are planned already. */
bool is_volatile(const PlannerInfo *root, Expr *expression);

/* Whether this query, one around it or a subplan has set_config(), or a volatile function that is not built in. */
bool may_change_settings(const PlannerInfo *root);

/* PARAM_EXTERN is a parameter of a generic plan. PARAM_EXEC is a value of an outer row or of a subquery. */
bool has_parameter(const void *expression, ParamKind kind);

/* Whether these RestrictInfos were estimated for the values asked for, and not for average ones. */
bool knows_values(const List *conditions);

} /* namespace vecext::search */
