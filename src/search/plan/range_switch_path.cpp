/*
 * range_switch_path.cpp: see range_switch_path.h.
 */
#include <algorithm>
#include <span>

#include "search/plan/range_switch_path.h"

extern "C" {
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
}

#include "search/plan/query_level.h"
#include "search/plan/vector_plan.h"
#include "search/run/plan_numbers.h"
#include "search/run/range_switch.h"

namespace vecext::search {

namespace {

bool searches_guessed_range(const RelOptInfo *rel)
{
	const Path *path = rel != nullptr ? rel->cheapest_total_path : nullptr;
	if (path != nullptr && IsA(path, ProjectionPath))
		path = reinterpret_cast<const ProjectionPath *>(path)->subpath;
	return path != nullptr && is_vector_path(path) && goal_of_path(path).may_be_loose;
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
	if (root->tuple_fraction <= 0 || root->rowMarks != NIL || IS_UPPER_REL(input) ||
		list_length(ordered->pathlist) < 2 ||
		std::ranges::none_of(std::span(root->simple_rel_array, root->simple_rel_array_size), searches_guessed_range))
		return;
	set_cheapest(ordered);
	Path *sorted = ordered->cheapest_total_path, *streamed = ordered->cheapest_startup_path;
	if (!IsA(IsA(sorted, ProjectionPath) ? castNode(ProjectionPath, sorted)->subpath : sorted, SortPath) ||
		sorted == streamed)
		return;
	if (is_volatile(root, reinterpret_cast<Expr *>(root->parse)))
		return; /* both plans may run */
	constexpr double kUsualLimit = 25, kOperatorsPerFoundRow = 1600;
	const double wanted = root->tuple_fraction >= 1 ? root->tuple_fraction : kUsualLimit;
	const double stream_cost =
		streamed->total_cost * wanted / streamed->rows / (kOperatorsPerFoundRow * cpu_operator_cost);
	CustomPath *custom = makeNode(CustomPath);
	custom->path = *sorted;
	custom->path.type = T_CustomPath;
	custom->path.pathtype = T_CustomScan;
	custom->path.parent = ordered;
	custom->path.parallel_safe &= streamed->parallel_safe;
	custom->custom_paths = list_make2(sorted, streamed);
	custom->custom_private = list_make1(make_number(stream_cost));
	custom->methods = &kRangeSwitchPath;
	ordered->pathlist = list_make1(custom);
}

} /* namespace vecext::search */
