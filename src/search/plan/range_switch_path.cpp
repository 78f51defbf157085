/*
 * range_switch_path.cpp: see range_switch_path.h.
 */
#include <span>

#include "search/plan/range_switch_path.h"

extern "C" {
#include "catalog/pg_type_d.h"
#include "nodes/makefuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/pathnode.h"
}

#include "search/plan/query_level.h"
#include "search/plan/reorder_path.h"
#include "search/plan/rows_wanted.h"
#include "search/plan/vector_plan.h"
#include "search/run/range_switch.h"

namespace vecext::search {

namespace {

const Path *without_projection(const Path *path)
{
	return IsA(path, ProjectionPath) ? reinterpret_cast<const ProjectionPath *>(path)->subpath : path;
}

/* The relations whose scan gives a path its order. Null if a join has work that the scan's budget would not bound. */
Relids leading_relations(const Path *path)
{
	path = without_projection(path);
	if (IsA(path, IncrementalSortPath))
		return leading_relations(reinterpret_cast<const SortPath *>(path)->subpath);
	if (IsA(path, NestPath) || IsA(path, MergePath)) {
		constexpr double kFewRows = 16;
		const auto *join = reinterpret_cast<const JoinPath *>(path);
		const auto *merge = reinterpret_cast<const MergePath *>(path);
		const bool is_bounded = IsA(path, MergePath) ? merge->outersortkeys == NIL && merge->innersortkeys == NIL
													 : join->innerjoinpath->param_info != nullptr ||
														   (IsA(join->innerjoinpath, MaterialPath) &&
															join->innerjoinpath->rows <= kFewRows);
		return is_bounded ? leading_relations(join->outerjoinpath) : nullptr;
	}
	return IsA(path, IndexPath) || IsA(path, AppendPath) || IsA(path, MergeAppendPath) ? path->parent->relids : nullptr;
}

/* Both plans run in turns. So they must not share the plan of a subquery, a lateral parameter or a connection. */
bool can_race(PlannerInfo *root, Relids leading)
{
	bool is_searched = false;
	for (const RelOptInfo *rel : std::span(root->simple_rel_array, root->simple_rel_array_size)) {
		if (rel == nullptr || rel->cheapest_total_path == nullptr)
			continue;
		if (rel->rtekind == RTE_SUBQUERY || rel->lateral_relids != nullptr || rel->fdwroutine != nullptr)
			return false;
		const Path *path = without_projection(rel->cheapest_total_path);
		is_searched |= is_vector_path(path) && !goal_of_path(path).ordered && is_graph_or_lists(index_of_path(path)) &&
					   bms_equal(named_relation(rel), leading);
	}
	return is_searched && !is_volatile(root, reinterpret_cast<Expr *>(root->parse)) && !may_change_settings(root);
}

Plan *plan_range_switch(PlannerInfo * /*root*/, RelOptInfo * /*rel*/, CustomPath *path, List *columns, List * /*quals*/,
						List *inputs)
{
	return plan_over(inputs, path, columns, NIL, &range_switch_methods);
}

const CustomPathMethods kRangeSwitchPath = {"Vector Switch", plan_range_switch, nullptr};

} /* namespace */

void add_range_switch(PlannerInfo *root, const RelOptInfo *input, RelOptInfo *ordered)
{
	if (root->rowMarks != NIL || IS_UPPER_REL(input) || list_length(ordered->pathlist) < 2)
		return;
	auto *sorted = static_cast<Path *>(linitial(ordered->pathlist));
	if (!IsA(without_projection(sorted), SortPath))
		return;
	constexpr double kEarlyEnd = 0.1;
	Path *streamed = nullptr;
	ListCell *cell = nullptr;
	foreach (cell, ordered->pathlist)
		if (auto *path = static_cast<Path *>(lfirst(cell));
			can_race(root, leading_relations(path)) &&
			(streamed == nullptr || compare_fractional_path_costs(path, streamed, kEarlyEnd) < 0))
			streamed = path;
	if (streamed == nullptr || !reads_first_rows(root))
		return;
	CustomPath *custom = path_over(root, ordered, sorted, &kRangeSwitchPath);
	custom->path.parallel_safe &= streamed->parallel_safe;
	custom->custom_paths = list_make2(sorted, streamed);
	custom->custom_private = list_copy(custom->custom_private);
	if (root->parse->limitOption == LIMIT_OPTION_WITH_TIES) /* one more row shows where the ties end */
		custom->custom_private = lappend(custom->custom_private, makeConst(INT8OID, -1, InvalidOid, sizeof(int64),
																		   Int64GetDatum(1), false, FLOAT8PASSBYVAL));
	custom->path.parallel_safe &= is_parallel_safe(root, reinterpret_cast<Node *>(custom->custom_private));
	ordered->pathlist = list_make1(custom);
}

} /* namespace vecext::search */
