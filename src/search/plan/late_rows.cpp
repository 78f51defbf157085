/*
 * late_rows.cpp: see late_rows.h.
 */
#include "search/plan/late_rows.h"

extern "C" {
#include "optimizer/cost.h"
#include "optimizer/pathnode.h"
#include "optimizer/planner.h"
}

#include "search/plan/query_level.h"
#include "search/plan/vector_plan.h"

namespace vecext::search {

namespace {

create_upper_paths_hook_type previous_hook;

bool has_ordered_search(const PlannerInfo *root)
{
	for (int i = 1; i < root->simple_rel_array_size; i++) {
		const RelOptInfo *rel = root->simple_rel_array[i];
		const List *paths = rel != nullptr ? rel->pathlist : NIL;
		ListCell *cell;
		foreach (cell, paths)
			if (is_ordered_graph_path(static_cast<const Path *>(lfirst(cell))))
				return true;
	}
	return false;
}

/* Whether all rows are sorted before the LIMIT. */
bool is_sorted_whole(Path *path)
{
	if (IsA(path, LimitPath))
		return is_sorted_whole(castNode(LimitPath, path)->subpath);
	if (IsA(path, ProjectionPath))
		return is_sorted_whole(castNode(ProjectionPath, path)->subpath);
	return IsA(path, SortPath);
}

void add_sorts(PlannerInfo *root, UpperRelationKind stage, RelOptInfo *input, RelOptInfo *output, void *extra)
{
	if (previous_hook != nullptr)
		previous_hook(root, stage, input, output, extra);
	if (stage != UPPERREL_FINAL || !sorts_after_limit(root) || !has_ordered_search(root))
		return;
	ListCell *cell;
	foreach (cell, output->pathlist) {
		auto *path = static_cast<Path *>(lfirst(cell));
		if (!is_sorted_whole(path))
			lfirst(cell) = create_sort_path(root, output, path, root->sort_pathkeys, -1);
	}
}

} /* namespace */

bool sorts_after_limit(const PlannerInfo *root)
{
	const Query *query = root->parse;
	if (!has_limit(query) || root->sort_pathkeys == NIL || bms_membership(root->all_baserels) != BMS_MULTIPLE)
		return false;
	const bool may_merge_by_key =
		bms_membership(linitial_node(PathKey, root->sort_pathkeys)->pk_eclass->ec_relids) != BMS_SINGLETON;
	/* Under FOR UPDATE, the current row of a cursor is the one that was locked last. */
	const bool may_move_cursor = query->rowMarks != NIL && root->parent_root == nullptr;
	return enable_sort && !may_merge_by_key && !query->hasWindowFuncs && !query->hasAggs && !query->hasTargetSRFs &&
		   query->groupClause == NIL && query->distinctClause == NIL && !may_move_cursor &&
		   query->limitOption != LIMIT_OPTION_WITH_TIES;
}

void define_late_rows()
{
	previous_hook = create_upper_paths_hook;
	create_upper_paths_hook = add_sorts;
}

} /* namespace vecext::search */
