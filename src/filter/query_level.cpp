/*
 * query_level.cpp: see query_level.h.
 *
 * subquery_planner() plans the WITH queries in their order, then the subqueries of
 * expressions, and after listing the aggregates min() and max(). Only then does it make
 * relations, and it plans the subqueries among them in the order of the range table.
 */
#include "filter/query_level.h"

namespace vecext::pg {

namespace {

/* A planned subquery has a subroot, a planned UNION ALL has rows, and one that was proved
 * empty has a path. */
bool awaits_planning(const RelOptInfo *rel)
{
	return rel != nullptr && rel->reloptkind == RELOPT_BASEREL && rel->rtekind == RTE_SUBQUERY &&
		   rel->subroot == nullptr && rel->rows == 0 && rel->pathlist == NIL;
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

} /* namespace vecext::pg */
