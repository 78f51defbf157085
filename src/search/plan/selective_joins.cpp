/*
 * selective_joins.cpp: see selective_joins.h.
 */
#include <algorithm>

#include "search/plan/selective_joins.h"

extern "C" {
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
}

#include "search/plan/rows_wanted.h"
#include "search/plan/vector_plan.h"

namespace vecext::search {

namespace {

/* The planner cannot count on a packed copy. Beams on pages repeat the earlier ones, so a row takes about eight visits. */
constexpr double kOperatorsPerLateRow = 8 * 200;

struct SearchedRows {
	double rows = 0; /* of the table, or of all its partitions */
	const IndexOptInfo *index = nullptr;
};

SearchedRows searched_rows(const PlannerInfo *root)
{
	SearchedRows searched;
	for (int i = 1; i < root->simple_rel_array_size; i++) {
		const RelOptInfo *rel = root->simple_rel_array[i];
		const List *paths = rel != nullptr ? rel->pathlist : NIL;
		ListCell *cell;
		foreach (cell, paths) {
			const auto *path = static_cast<const Path *>(lfirst(cell));
			if (is_ordered_graph_path(path) && is_graph_or_lists(index_of_path(path))) {
				searched = {searched.rows + rel->rows, index_of_path(path)};
				break;
			}
		}
	}
	return searched;
}

bool sorts_all(Path *path)
{
	if (IsA(path, ProjectionPath))
		return sorts_all(castNode(ProjectionPath, path)->subpath);
	return IsA(path, GatherMergePath) ? sorts_all(castNode(GatherMergePath, path)->subpath) : IsA(path, SortPath);
}

/* Paths are sorted by cost. */
Path *cheapest_sort(const List *paths)
{
	ListCell *cell;
	foreach (cell, paths)
		if (sorts_all(static_cast<Path *>(lfirst(cell))))
			return static_cast<Path *>(lfirst(cell));
	return nullptr;
}

/* The LIMIT may be a parameter or a subquery. PostgreSQL then expects a tenth of the rows, however many. */
double likely_rows_wanted(PlannerInfo *root, const RelOptInfo *joined)
{
	const double wanted = rows_wanted(root);
	const bool is_unknown = wanted <= 0 && rows_read(root) <= 0 && reads_first_rows(root);
	return is_unknown ? std::clamp(joined->rows / 10, 10.0, 100.0) : wanted;
}

} /* namespace */

void prefer_sort_after_join(PlannerInfo *root, const RelOptInfo *joined, RelOptInfo *ordered)
{
	/* Below 3, because a third is what PostgreSQL expects of a condition that it cannot estimate. */
	constexpr double kLeastRowsPerJoined = 2.5;
	if (!IS_JOIN_REL(joined) || !enable_sort || !enable_seqscan)
		return;
	const SearchedRows searched = searched_rows(root);
	Path *sort = cheapest_sort(ordered->pathlist);
	if (sort == nullptr || searched.index == nullptr || searched.rows < kLeastRowsPerJoined * joined->rows)
		return;
	const double read = searched.rows * std::min(likely_rows_wanted(root, joined) / std::max(joined->rows, 1.0), 1.0);
	const Cost sorting = sort->total_cost + joined->rows * uncounted_distance_cost(root, searched.index);
	if (sorting < read * kOperatorsPerLateRow * cpu_operator_cost)
		ordered->pathlist = list_make1(sort);
}

} /* namespace vecext::search */
