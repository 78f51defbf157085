/*
 * query_level.cpp: see query_level.h.
 *
 * subquery_planner() plans the WITH queries in their order, then the subqueries of
 * expressions, and after listing the aggregates min() and max(). Only then does it make
 * relations, and it plans the subqueries among them in the order of the range table.
 */
#include "search/plan/query_level.h"

extern "C" {
#include "catalog/pg_proc.h"
#include "optimizer/optimizer.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
}

namespace vecext::search {

namespace {

/* A planned subquery has a subroot, a planned UNION ALL has rows, and one that was proved
 * empty has a path. */
bool awaits_planning(const RelOptInfo *rel)
{
	return rel != nullptr && rel->reloptkind == RELOPT_BASEREL && rel->rtekind == RTE_SUBQUERY &&
		   rel->subroot == nullptr && rel->rows == 0 && rel->pathlist == NIL;
}

bool may_set(Oid function, void * /*context*/)
{
	return function < FirstNormalObjectId ? function == F_SET_CONFIG : func_volatile(function) == PROVOLATILE_VOLATILE;
}

bool has_setter(Node *node, void *context)
{
	if (node == nullptr)
		return false;
	if (IsA(node, Query))
		return pg::walk_query(castNode(Query, node), has_setter, context, 0);
	return check_functions_in_node(node, may_set, context) || pg::walk_expression(node, has_setter, context);
}

bool has_volatile_subplan(Node *node, void *context)
{
	if (node == nullptr)
		return false;
	if (IsA(node, Query))
		return pg::walk_query(castNode(Query, node), has_volatile_subplan, context, 0);
	if (IsA(node, SubPlan)) {
		const List *subroots = static_cast<const PlannerGlobal *>(context)->subroots;
		const auto *root = list_nth_node(PlannerInfo, subroots, castNode(SubPlan, node)->plan_id - 1);
		auto *query = reinterpret_cast<Node *>(root->parse);
		if (contain_volatile_functions(query) || has_volatile_subplan(query, context) ||
			has_volatile_subplan(reinterpret_cast<Node *>(root->init_plans), context))
			return true;
	}
	return pg::walk_expression(node, has_volatile_subplan, context);
}

} /* namespace */

QueryPlace place_of(const PlannerInfo *root)
{
	using Kind = QueryPlace::Kind;
	const PlannerInfo *outer = root->parent_root;
	if (outer == nullptr)
		return {Kind::kStatement, 0, nullptr};
	if (outer->agginfos != NIL && outer->simple_rel_array == nullptr)
		return {Kind::kMinMax, 0, nullptr};
	const int planned = list_length(outer->cte_plan_ids);
	if (planned < list_length(outer->parse->cteList))
		return {Kind::kWith, 0, list_nth_node(CommonTableExpr, outer->parse->cteList, planned)->ctename};
	for (int i = 1; i < outer->simple_rel_array_size; i++)
		if (awaits_planning(outer->simple_rel_array[i]))
			return {Kind::kRelation, static_cast<Index>(i), nullptr};
	return {Kind::kSubLink, 0, nullptr};
}

bool has_limit(const Query *query)
{
	Node *count = query->limitCount;
	return count != nullptr && !(IsA(count, Const) && castNode(Const, count)->constisnull);
}

/* Partitions have the policies of the table that is named. */
bool hides_rows(const PlannerInfo *root)
{
	ListCell *cell;
	foreach (cell, root->parse->rtable)
		if (static_cast<const RangeTblEntry *>(lfirst(cell))->securityQuals != NIL)
			return true;
	return false;
}

bool is_volatile(const PlannerInfo *root, Expr *expression)
{
	auto *node = reinterpret_cast<Node *>(expression);
	return contain_volatile_functions(node) || has_volatile_subplan(node, root->glob);
}

bool may_change_settings(const PlannerInfo *root)
{
	List *levels = list_copy(root->glob->subroots);
	for (; root != nullptr; root = root->parent_root)
		levels = lappend(levels, const_cast<PlannerInfo *>(root));
	ListCell *cell = nullptr;
	foreach (cell, levels)
		if (const auto *level = static_cast<const PlannerInfo *>(lfirst(cell));
			level != nullptr && has_setter(reinterpret_cast<Node *>(level->parse), nullptr))
			return true;
	return false;
}

bool has_parameter(const void *expression, ParamKind kind)
{
	return has_node(expression,
					[&](Node *node) { return IsA(node, Param) && castNode(Param, node)->paramkind == kind; });
}

bool knows_values(const List *conditions)
{
	ListCell *cell;
	foreach (cell, conditions)
		if (const Expr *clause = lfirst_node(RestrictInfo, cell)->clause;
			has_parameter(clause, PARAM_EXTERN) || has_parameter(clause, PARAM_EXEC))
			return false;
	return true;
}

} /* namespace vecext::search */
