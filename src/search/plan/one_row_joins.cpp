/*
 * one_row_joins.cpp: see one_row_joins.h.
 */
#include "search/plan/one_row_joins.h"

extern "C" {
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
}

#include "search/plan/no_sort.h"
#include "search/plan/vector_path.h"
#include "search/plan/vector_plan.h"

namespace vecext::search {

namespace {

/* Null unless the relation is a subquery or a WITH query. */
PlannerInfo *level_of(const PlannerInfo *root, const RelOptInfo *rel)
{
	const RangeTblEntry *entry = root->simple_rte_array[rel->relid];
	if (entry->rtekind != RTE_CTE || entry->self_reference)
		return rel->subroot;
	for (Index up = 0; up < entry->ctelevelsup; up++)
		root = root->parent_root;
	ListCell *with, *plan;
	forboth(with, root->parse->cteList, plan, root->cte_plan_ids)
	{
		if (strcmp(lfirst_node(CommonTableExpr, with)->ctename, entry->ctename) == 0)
			return list_nth_node(PlannerInfo, root->glob->subroots, lfirst_int(plan) - 1);
	}
	return nullptr;
}

bool has_one_row(PlannerInfo *root, RelOptInfo *rel)
{
	check_stack_depth();
	if (rel->rtekind == RTE_RELATION)
		return relation_has_unique_index_for(root, rel, NIL, NIL, NIL);
	if (rel->rtekind == RTE_FUNCTION || rel->rtekind == RTE_RESULT)
		return !expression_returns_set(reinterpret_cast<Node *>(root->simple_rte_array[rel->relid]->functions));
	PlannerInfo *level = level_of(root, rel);
	if (level == nullptr)
		return false;
	const Query *query = level->parse;
	const auto *limit = reinterpret_cast<const Const *>(query->limitCount);
	if (limit != nullptr && IsA(limit, Const) && !limit->constisnull && DatumGetInt64(limit->constvalue) == 1 &&
		query->limitOption != LIMIT_OPTION_WITH_TIES)
		return true;
	if (query->hasTargetSRFs || query->groupingSets != NIL || query->setOperations != nullptr)
		return false;
	const List *from = query->jointree->fromlist;
	return (query->hasAggs && query->groupClause == NIL) ||
		   (list_length(from) == 1 && IsA(linitial(from), RangeTblRef) &&
			has_one_row(level, find_base_rel(level, linitial_node(RangeTblRef, from)->rtindex)));
}

} /* namespace */

RelOptInfo *one_row_source(PlannerInfo *root, const DistanceForm &form)
{
	int number = 0;
	if (IS_OTHER_REL(form.index->rel) || form.index->rel->lateral_relids != nullptr ||
		!bms_get_singleton_member(pull_varnos(root, reinterpret_cast<Node *>(form.query)), &number))
		return nullptr;
	RelOptInfo *source = root->simple_rel_array[number];
	return source != nullptr && source->lateral_relids == nullptr && has_one_row(root, source) ? source : nullptr;
}

void add_one_row_join(PlannerInfo *root, RelOptInfo *join, RelOptInfo *outer, RelOptInfo *inner,
					  JoinPathExtraData *extra)
{
	if (root->query_pathkeys == NIL || root->rowMarks != NIL || !IS_SIMPLE_REL(outer) || join->pathlist == NIL)
		return;
	ListCell *cell;
	foreach (cell, usable_indexes(inner, is_searchable)) {
		SearchGoal goal = {};
		if (!match_order(root, lfirst_node(IndexOptInfo, cell), &goal, join) ||
			one_row_source(root, goal.form) != outer)
			continue;
		Path *row = outer->cheapest_total_path, *search = exact_search_for(root, goal, outer->relids);
		if (search == nullptr)
			return;
		if (filter_of_path(search).knows_all_joins)
			leave_no_rival(root, inner, search);
		JoinCostWorkspace costs;
		initial_cost_nestloop(root, &costs, JOIN_INNER, row, search, extra);
		NestPath *loop = create_nestloop_path(root, join, JOIN_INNER, &costs, extra, row, search, extra->restrictlist,
											  search->pathkeys, nullptr);
		loop->jpath.path.total_cost = search->total_cost + row->startup_cost;
		loop->jpath.path.rows = search->rows;
		add_path(join, &loop->jpath.path);
	}
}

} /* namespace vecext::search */
