/*
 * count_path.cpp: see count_path.h.
 */
#include "search/plan/count_path.h"

extern "C" {
#include "optimizer/clauses.h"
#include "optimizer/cost.h"
#include "optimizer/pathnode.h"
}

#include "inverted/pages/options.h"
#include "search/plan/search_goal.h"
#include "search/run/count_scan.h"

namespace vecext::search {

namespace {

Plan *plan_count_scan(PlannerInfo *root, RelOptInfo *rel, CustomPath *path, List *targets, List *, List *)
{
	IndexOptInfo *index = linitial_node(IndexOptInfo, path->custom_private);
	Expr *condition = linitial_node(RestrictInfo, index->indrestrictinfo)->clause;
	CustomScan *scan = makeNode(CustomScan);
	scan->scan.plan.targetlist = targets;
	scan->scan.scanrelid = rel->relid;
	scan->methods = &count_scan_methods;
	scan->custom_exprs = list_make2(condition, match_overlap(root, index, condition));
	scan->custom_private = list_make1_oid(index->indexoid);
	return &scan->scan.plan;
}

const CustomPathMethods count_path_methods = {"Match Count", plan_count_scan, nullptr};

bool has_one_entry_per_row(const IndexOptInfo *info)
{
	if (inverted::opclass_traits(info).kind != inverted::ValueKind::kTextArray)
		return true;
	Relation index = index_open(info->indexoid, NoLock); /* the planner holds a lock */
	const bool has_fields = inverted::field_weights(index).count > 0;
	index_close(index, NoLock);
	return has_fields;
}

bool can_count(PlannerInfo *root, IndexOptInfo *index)
{
	if (list_length(index->indrestrictinfo) != 1)
		return false;
	Expr *condition = linitial_node(RestrictInfo, index->indrestrictinfo)->clause;
	return match_overlap(root, index, condition) != nullptr && !contain_subplans(reinterpret_cast<Node *>(condition)) &&
		   has_one_entry_per_row(index);
}

/* WHERE CURRENT OF asks a cursor's scan for its row, unless an aggregate or a subplan lies in between. Subplans are
 * planned before their parent has relations. */
bool may_position_cursor(const PlannerInfo *root)
{
	for (; root != nullptr; root = root->parent_root)
		if (root->parse->hasAggs || root->simple_rel_array == nullptr)
			return false;
	return true;
}

/* It has the costs of an index-only scan. */
Path *make_count_path(PlannerInfo *root, IndexOptInfo *index)
{
	IndexClause *clause = makeNode(IndexClause);
	clause->rinfo = linitial_node(RestrictInfo, index->indrestrictinfo);
	clause->indexquals = list_make1(clause->rinfo);
	CustomPath *custom = makeNode(CustomPath);
	custom->path =
		create_index_path(root, index, list_make1(clause), NIL, NIL, NIL, ForwardScanDirection, true, nullptr, 1, false)
			->path;
	NodeSetTag(custom, T_CustomPath);
	custom->path.pathtype = T_CustomScan;
	custom->methods = &count_path_methods;
	custom->custom_private = list_make1(index);
	return &custom->path;
}

} /* namespace */

/* Only a heap has visible pages. Row locks and updates need a row's address, which counts as a column. */
void add_count_paths(PlannerInfo *root, RelOptInfo *rel)
{
	if (rel->reltarget->exprs != NIL || rel->allvisfrac == 0 || rel->lateral_relids != nullptr || !enable_indexscan ||
		!enable_indexonlyscan || root->qual_security_level > 0 || pg::snapshots_expire() || may_position_cursor(root))
		return;
	ListCell *cell;
	foreach (cell, usable_indexes(rel, is_exact_inverted))
		if (IndexOptInfo *index = lfirst_node(IndexOptInfo, cell); can_count(root, index))
			add_path(rel, make_count_path(root, index));
}

} /* namespace vecext::search */
