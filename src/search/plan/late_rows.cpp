/*
 * late_rows.cpp: see late_rows.h.
 */
#include "search/plan/late_rows.h"

extern "C" {
#include "optimizer/cost.h"
#include "optimizer/pathnode.h"
#include "optimizer/planner.h"
}

#include "search/plan/cutoff.h"
#include "search/plan/query_level.h"
#include "search/plan/reorder_path.h"
#include "search/plan/rows_wanted.h"
#include "search/plan/vector_plan.h"

namespace vecext::search {

namespace {

/* The paths of a query's only table have got its result columns by now. */
Path *below_projections(Path *path)
{
	if (IsA(path, ProjectionPath))
		return below_projections(castNode(ProjectionPath, path)->subpath);
	return IsA(path, ProjectSetPath) ? below_projections(castNode(ProjectSetPath, path)->subpath) : path;
}

bool is_remote_search(const Path *path, bool rejects_rows)
{
	const List *kept = IsA(path, ForeignPath) ? reinterpret_cast<const ForeignPath *>(path)->fdw_private : NIL;
	return kept != NIL && IsA(kept, List) && linitial(kept) == remote_search_mark(rejects_rows);
}

bool is_rejecting_search(const Path *path)
{
	return is_remote_search(path, true);
}

bool is_ordered_search(const Path *path)
{
	return (is_vector_path(path) && path->pathkeys != NIL && is_approximate(index_of_path(path))) ||
		   is_remote_search(path, false) || is_rejecting_search(path);
}

bool has_path(const PlannerInfo *root, bool (*is_wanted)(const Path *))
{
	for (int i = 1; i < root->simple_rel_array_size; i++) {
		const RelOptInfo *rel = root->simple_rel_array[i];
		const List *paths = rel != nullptr ? rel->pathlist : NIL;
		ListCell *cell;
		foreach (cell, paths)
			if (is_wanted(below_projections(static_cast<Path *>(lfirst(cell)))))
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

bool may_reject_rows(const PlannerInfo *root)
{
	const Query *query = root->parse;
	ListCell *cell;
	foreach (cell, query->rowMarks)
		if (lfirst_node(RowMarkClause, cell)->waitPolicy == LockWaitSkip)
			return true;
	return has_joins(root) || query->distinctClause != NIL || query->groupClause != NIL || query->hasTargetSRFs ||
		   has_path(root, is_rejecting_search);
}

bool sorts_after_limit(const PlannerInfo *root)
{
	const Query *query = root->parse;
	if (!has_limit(query) || root->sort_pathkeys == NIL || !may_reject_rows(root) || would_lose_late_rows(root))
		return false;
	/* Under FOR UPDATE, the current row of a cursor is the one that was locked last. */
	const bool may_move_cursor = query->rowMarks != NIL && root->parent_root == nullptr;
	return enable_sort && !query->hasWindowFuncs && !query->hasAggs && !query->hasTargetSRFs &&
		   query->groupClause == NIL && query->distinctClause == NIL && !may_move_cursor &&
		   query->limitOption != LIMIT_OPTION_WITH_TIES;
}

} /* namespace */

bool would_lose_late_rows(const PlannerInfo *root)
{
	if (root->query_pathkeys == NIL)
		return false;
	const Query *query = root->parse;
	const EquivalenceClass *key = linitial_node(PathKey, root->query_pathkeys)->pk_eclass;
	const bool may_merge_by_key = bms_membership(key->ec_relids) == BMS_MULTIPLE;
	const bool groups_each_partition =
		query->groupClause != NIL && enable_partitionwise_aggregate && root->append_rel_list != NIL;
	return may_merge_by_key || groups_each_partition || query->havingQual != nullptr;
}

bool places_late_rows(PlannerInfo *root)
{
	if (cutoff_of(root) != nullptr)
		return true;
	if (!may_reject_rows(root))
		return false;
	ListCell *cell;
	foreach (cell, fetch_upper_rel(root, UPPERREL_FINAL, nullptr)->pathlist)
		if (has_reorder(static_cast<Path *>(lfirst(cell))))
			return true;
	return sorts_after_limit(root);
}

void *remote_search_mark(bool rejects_rows)
{
	static Boolean marks[] = {{T_Boolean, false}, {T_Boolean, true}};
	return &marks[rejects_rows];
}

void add_late_row_sorts(PlannerInfo *root, UpperRelationKind stage, RelOptInfo *output)
{
	if (cutoff_of(root) != nullptr)
		return;
	if (stage != UPPERREL_FINAL || !may_reject_rows(root) || !has_path(root, is_ordered_search))
		return;
	const bool sorts = sorts_after_limit(root);
	if (!sorts && (would_lose_late_rows(root) || !reads_first_rows(root)))
		return;
	ListCell *cell;
	foreach (cell, output->pathlist) {
		auto *path = static_cast<Path *>(lfirst(cell));
		if (!sorts)
			lfirst(cell) = with_reorder(root, output, path);
		else if (!is_sorted_whole(path))
			lfirst(cell) = create_sort_path(root, output, path, root->sort_pathkeys, -1);
	}
}

} /* namespace vecext::search */
