/*
 * range_switch_path.cpp: see range_switch_path.h.
 */
#include <span>

#include "search/plan/range_switch_path.h"

extern "C" {
#include "optimizer/paths.h"
}

#include "search/plan/query_level.h"
#include "search/plan/vector_plan.h"
#include "search/run/plan_numbers.h"
#include "search/run/range_switch.h"

namespace vecext::search {

namespace {

const Path *without_projection(const Path *path)
{
	return IsA(path, ProjectionPath) ? reinterpret_cast<const ProjectionPath *>(path)->subpath : path;
}

/* The relations whose scan gives a path its order. */
Relids leading_relations(const Path *path)
{
	path = without_projection(path);
	if (IsA(path, IncrementalSortPath))
		return leading_relations(reinterpret_cast<const SortPath *>(path)->subpath);
	if (IsA(path, NestPath) || IsA(path, MergePath))
		return leading_relations(reinterpret_cast<const JoinPath *>(path)->outerjoinpath);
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
					   bms_equal(IS_OTHER_REL(rel) ? rel->top_parent_relids : rel->relids, leading);
	}
	return is_searched && !is_volatile(root, reinterpret_cast<Expr *>(root->parse));
}

Plan *plan_range_switch(PlannerInfo * /*root*/, RelOptInfo * /*rel*/, CustomPath *path, List *columns, List * /*quals*/,
						List *inputs)
{
	CustomScan *scan = makeNode(CustomScan);
	scan->scan.plan.targetlist = columns;
	scan->scan.plan.lefttree = static_cast<Plan *>(linitial(inputs));
	scan->scan.plan.righttree = static_cast<Plan *>(lsecond(inputs));
	scan->custom_scan_tlist = static_cast<List *>(copyObjectImpl(columns));
	scan->custom_private = path->custom_private;
	scan->methods = &range_switch_methods;
	return &scan->scan.plan;
}

const CustomPathMethods kRangeSwitchPath = {"Vector Switch", plan_range_switch, nullptr};

} /* namespace */

void add_range_switch(PlannerInfo *root, const RelOptInfo *input, RelOptInfo *ordered)
{
	const bool is_limited = root->tuple_fraction >= 1 || has_limit(root->parse);
	if (!is_limited || root->rowMarks != NIL || IS_UPPER_REL(input) || list_length(ordered->pathlist) < 2)
		return;
	auto *sorted = static_cast<Path *>(linitial(ordered->pathlist));
	Path *streamed = get_cheapest_path_for_pathkeys(ordered->pathlist, NIL, nullptr, STARTUP_COST, false);
	if (!IsA(without_projection(sorted), SortPath) || !can_race(root, leading_relations(streamed)))
		return;
	constexpr double kUsualLimit = 10;
	CustomPath *custom = makeNode(CustomPath);
	custom->path = *sorted;
	custom->path.type = T_CustomPath;
	custom->path.pathtype = T_CustomScan;
	custom->path.parent = ordered;
	custom->path.parallel_safe &= streamed->parallel_safe;
	custom->custom_paths = list_make2(sorted, streamed);
	custom->custom_private = list_make1(make_number(root->tuple_fraction >= 1 ? root->tuple_fraction : kUsualLimit));
	custom->methods = &kRangeSwitchPath;
	ordered->pathlist = list_make1(custom);
}

} /* namespace vecext::search */
