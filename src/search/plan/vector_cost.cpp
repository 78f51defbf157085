/*
 * vector_cost.cpp: see vector_cost.h.
 */
#include <algorithm>

#include "search/plan/vector_cost.h"

extern "C" {
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "utils/selfuncs.h"
}

namespace vecext::search {

namespace {

/* The node's advantage over plans that cannot change their mind. Beyond the 1 %
 * that the planner takes for equal. */
constexpr double kDiscount = 0.98;
/* What the exact strategy costs beyond reading the rows: preparing the search, and
 * for each row a distance and its place in the heap. */
constexpr double kStartOperators = 50, kRowOperators = 2;

/* One that the planner has kept. */
const Path *known_plain_scan(const RelOptInfo *rel, const DistanceForm &form)
{
	ListCell *cell;
	foreach (cell, rel->pathlist) {
		const auto *path = static_cast<const IndexPath *>(lfirst(cell));
		if (IsA(path, IndexPath) && path->indexinfo == form.index && path->path.param_info == nullptr &&
			list_length(path->indexorderbys) == 1 && equal(linitial(path->indexorderbys), form.distance))
			return &path->path;
	}
	return nullptr;
}

/* How often a search runs for the rows of outer relations, as PostgreSQL counts it for index scans. */
double loop_count(const PlannerInfo *root, Relids outer)
{
	double loops = 0;
	for (int i = bms_next_member(outer, -1); i >= 0 && i < root->simple_rel_array_size; i = bms_next_member(outer, i))
		if (const RelOptInfo *rel = root->simple_rel_array[i])
			loops = loops > 0 ? std::min(loops, rel->rows) : rel->rows;
	return std::max(loops, 1.0);
}

/* The plain scan of the index in this order. Of a range the planner did not know how
 * many rows it has. */
const Path *plain_scan(PlannerInfo *root, const SearchGoal &goal, const Path *path)
{
	const DistanceForm &form = goal.form;
	const Path *known = goal.ranged ? nullptr : known_plain_scan(path->parent, form);
	if (known != nullptr)
		return known;
	return &create_index_path(root, form.index, NIL, list_make1(form.distance), list_make1_int(0), path->pathkeys,
							  ForwardScanDirection, false, goal.outer, loop_count(root, goal.outer), false)
				->path;
}

Cost sequential_cost(PlannerInfo *root, const Path *path)
{
	const Path *scan = create_seqscan_path(root, path->parent, PATH_REQ_OUTER(path), 0);
	return scan->total_cost - scan->startup_cost; /* which holds the penalty of enable_seqscan */
}

Cost exact_cost(Cost reading, double rows)
{
	return reading + (kStartOperators + rows * kRowOperators) * cpu_operator_cost;
}

/* Share of the rows that pass for which costs are compared: those wanted; all where a
 * LIMIT is not known yet; 0 where there is none. */
double share_wanted(PlannerInfo *root, const SearchGoal &goal, double rows)
{
	const double wanted = rows_of_goal(root, goal);
	if (wanted > 0)
		return std::min(wanted / std::max(rows, 1.0), 1.0);
	return limit_of_goal(root, goal) != NIL ? 1 : 0;
}

/* Makes a share of the rows cost no more than `most`. The planner interpolates between startup and total. */
void cap_cost(Path *path, double share, Cost most)
{
	if (most >= path->startup_cost + (path->total_cost - path->startup_cost) * share)
		return;
	path->startup_cost = std::min(path->startup_cost, most);
	path->total_cost = path->startup_cost + (most - path->startup_cost) / share;
}

/* A row in a range takes as long as dozens in a scan of the table. One hit among the 64 rows of a sample may be chance. */
Cost cost_of_wide_range(const SearchGoal &goal)
{
	constexpr double kOneHit = 1.0 / 64, kOperatorsPerRow = 1600;
	return (goal.reach - kOneHit) * goal.form.index->tuples * kOperatorsPerRow * cpu_operator_cost;
}

void cost_search(PlannerInfo *root, Path *path, const SearchGoal &goal, const FilterPaths &filter)
{
	const Path *plain = plain_scan(root, goal, path);
	const double share = share_wanted(root, goal, path->rows);
	const double reach = goal.two_queries ? 1 : goal.reach;
	path->startup_cost = plain->startup_cost * kDiscount;
	path->total_cost = path->startup_cost + (plain->total_cost - plain->startup_cost) * reach * kDiscount;
	/* Either side of a join can be searched. The one with a bitmap by the join's conditions has a second way. */
	if (filter.bitmap != nullptr && filter.bitmap->path.param_info != nullptr)
		cap_cost(path, 1, path->total_cost / 2);
	if (!goal.ordered)
		path->total_cost = std::max(path->total_cost, cost_of_wide_range(goal));
	if (goal.ranged && share <= 0)
		path->startup_cost = path->total_cost;
	/* If it knows all joins, a search for the first rows competes only with those of other indexes. */
	if (share > 0 && filter.bitmap != nullptr && !(goal.ordered && filter.knows_all_joins))
		cap_cost(path, share, exact_cost(filter.bitmap->path.total_cost, path->rows));
}

void cost_exact_order(PlannerInfo *root, Path *path, const BitmapHeapPath *bitmap)
{
	path->startup_cost =
		exact_cost(bitmap != nullptr ? bitmap->path.total_cost : sequential_cost(root, path), path->rows);
	path->total_cost = path->startup_cost + path->rows * cpu_tuple_cost;
}

/* A lookup for each row in a range costs about as much as finding that row. A hash table can cost far more than both, so
 * a tight bound counts as few rows. PostgreSQL takes a join clause of a parameterized path to keep its default share. */
double rows_of_path(const Path *path, const SearchGoal &goal, const FilterPaths &filter)
{
	constexpr double kRowsToLookUp = 100;
	const ParamPathInfo *outer = path->param_info;
	if (outer == nullptr && !goal.ordered && has_tight_bound(goal) && filter.implied != NIL)
		return std::min(path->parent->rows, kRowsToLookUp);
	if (outer == nullptr)
		return path->parent->rows;
	const bool joins_by_range = list_member_ptr(outer->ppi_clauses, goal.condition);
	return clamp_row_est(outer->ppi_rows * (joins_by_range ? goal.reach / DEFAULT_INEQ_SEL : 1));
}

} /* namespace */

void count_cost_of_range(PlannerInfo *root, const SearchGoal &goal)
{
	RestrictInfo *condition = goal.condition;
	const RelOptInfo *rel = goal.form.index->rel;
	const Cost uncounted = uncounted_distance_cost(root, goal.form.index);
	cost_qual_eval_node(&condition->eval_cost, reinterpret_cast<Node *>(condition->clause), root);
	condition->eval_cost.per_tuple += uncounted;
	ListCell *cell;
	foreach (cell, list_concat_copy(rel->pathlist, rel->partial_pathlist)) {
		auto *path = static_cast<Path *>(lfirst(cell));
		if (list_member_ptr(rel->baserestrictinfo, condition) ||
			(path->param_info != nullptr && list_member_ptr(path->param_info->ppi_clauses, condition)))
			path->total_cost += path->rows / DEFAULT_INEQ_SEL * uncounted;
	}
}

void cost_vector_path(PlannerInfo *root, Path *path, const SearchGoal &goal, const FilterPaths &filter)
{
	path->rows = rows_of_path(path, goal, filter);
	if (goal.all_rows && !(goal.ranged && goal.may_miss))
		cost_exact_order(root, path, filter.bitmap);
	else
		cost_search(root, path, goal, filter);
}

} /* namespace vecext::search */
