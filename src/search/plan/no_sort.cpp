/*
 * no_sort.cpp: see no_sort.h.
 */
#include <algorithm>
#include <cmath>

#include "search/plan/no_sort.h"

extern "C" {
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "utils/selfuncs.h"
}

#include "search/plan/cutoff.h"
#include "search/plan/query_level.h"
#include "search/plan/rows_wanted.h"
#include "search/plan/vector_plan.h"

namespace vecext::search {

namespace {

/* Of the paths that need no outer row and have no order. */
Cost cheapest_unordered(const PlannerInfo *root, const RelOptInfo *rel)
{
	Cost least = disable_cost;
	ListCell *cell;
	foreach (cell, rel->pathlist)
		if (const auto *path = static_cast<const Path *>(lfirst(cell));
			path->param_info == nullptr && !list_member_ptr(path->pathkeys, linitial(root->query_pathkeys)))
			least = std::min(least, path->total_cost);
	return least;
}

/* The LIMIT may be a parameter or a subquery. */
double likely_rows_wanted(const PlannerInfo *root)
{
	constexpr double kUsualLimit = 25;
	return rows_wanted(root) > 0 ? rows_wanted(root) : std::max(rows_read(root), kUsualLimit);
}

/* If PostgreSQL expected the LIMIT to take all rows, it would see no harm in sorting those of the search. */
double with_rows_to_spare(double wanted, double rows)
{
	constexpr double kRowsPerWanted = 4, kLeastRows = 100;
	return clamp_row_est(std::max({rows, kRowsPerWanted * wanted, kLeastRows}));
}

bool ends_early(PlannerInfo *root, const SearchGoal &goal)
{
	const bool is_bounded = goal.overlap != nullptr || (goal.ranged && (goal.may_miss || !goal.all_rows));
	return goal.ordered && (is_bounded || goal.exact || (!goal.all_rows && reads_first_rows(root)));
}

bool has_other_access(PlannerInfo *root, RelOptInfo *rel, const SearchGoal &goal, const List *searches)
{
	ListCell *cell;
	foreach (cell, searches)
		if (const SearchGoal &other = goal_of_path(static_cast<Path *>(lfirst(cell)));
			other.ranged && other.condition != goal.condition)
			return true;
	foreach (cell, rel->pathlist)
		if (IsA(lfirst(cell), TidPath) || IsA(lfirst(cell), TidRangePath))
			return true;
	return rel->baserestrictinfo != NIL &&
		   (!enable_bitmapscan || relation_has_unique_index_for(root, rel, NIL, NIL, NIL));
}

/* An index with another tokenizer than the query has a prohibitive cost. */
Path *search_without_rival(PlannerInfo *root, RelOptInfo *rel, const List *paths)
{
	Path *best = nullptr;
	ListCell *cell;
	foreach (cell, paths) {
		auto *path = static_cast<Path *>(lfirst(cell));
		if (path->param_info == nullptr && path->startup_cost < disable_cost && filter_of_path(path).knows_all_joins &&
			ends_early(root, goal_of_path(path)) &&
			(best == nullptr || compare_fractional_path_costs(path, best, likely_rows_wanted(root) / path->rows) < 0))
			best = path;
	}
	const bool can_stream = enable_incremental_sort || list_length(root->query_pathkeys) == 1;
	return best != nullptr && can_stream && !has_other_access(root, rel, goal_of_path(best), paths) ? best : nullptr;
}

/* Other plans trust the estimate of the filter, and take a list to have ten keys. A search within a tight bound counts
 * the matches, and can then do as those plans do. */
void prefer_counted_matches(PlannerInfo *root, RelOptInfo *rel, Path *search, const List *searches)
{
	constexpr double kDiscount = 0.9;
	const SearchGoal &goal = goal_of_path(search);
	const FilterPaths &filter = filter_of_path(search);
	if (goal.ordered || !has_tight_bound(goal) || has_joins(root) ||
		(filter.lists == NIL && filter.bitmap == nullptr) || search->startup_cost >= disable_cost ||
		rel->pathlist == NIL || has_other_access(root, rel, goal, searches))
		return;
	search->total_cost =
		std::min(search->total_cost, kDiscount * static_cast<Path *>(linitial(rel->pathlist))->total_cost);
	search->startup_cost = std::min(search->startup_cost, search->total_cost);
}

/* A nested loop multiplies the errors of its guesses. Their geometric mean with the worst case errs by the least factor. */
double hedge(double guess, double worst)
{
	return std::sqrt(guess * std::max(guess, worst));
}

/* Of the rows of a search, if they come first. */
double share_of_nulls(PlannerInfo *root, const SearchGoal &goal)
{
	if (!may_begin_with_nulls(root, goal))
		return 0;
	const IndexOptInfo *index = goal.form.index;
	auto *vector = reinterpret_cast<Node *>(linitial_node(TargetEntry, index->indextlist)->expr);
	return nulltestsel(root, IS_NULL, vector, static_cast<int>(index->rel->relid), JOIN_INNER, nullptr);
}

/* The searches that give a path its order, and the nested loops above them. */
struct OrderedInput {
	double rows = 0;      /* of their paths; 0 if there are none */
	double passing = 0;   /* their filters and lists of keys, as estimated */
	Cost loops = 0;       /* for each row, of the joins that cannot look its partners up */
	Cost worst_loops = 0; /* if the other sides keep all rows that they read */
	const SearchGoal *goal = nullptr;
	bool has_no_rival = false;

	void add(const Path *path)
	{
		ListCell *cell;
		if (const auto *join = reinterpret_cast<const JoinPath *>(path); IsA(path, NestPath)) {
			const Path *inner = join->innerjoinpath;
			if (inner->param_info == nullptr) {
				loops +=
					IsA(inner, MaterialPath) ? inner->rows * (cpu_tuple_cost + cpu_operator_cost) : inner->total_cost;
				worst_loops += inner->total_cost;
			}
			add(path->pathkeys == inner->pathkeys ? inner : join->outerjoinpath);
		} else if (IsA(path, AppendPath) || IsA(path, MergeAppendPath)) {
			foreach (cell, IsA(path, AppendPath) ? reinterpret_cast<const AppendPath *>(path)->subpaths
												 : reinterpret_cast<const MergeAppendPath *>(path)->subpaths)
				add(static_cast<const Path *>(lfirst(cell)));
		} else if (IsA(path, ProjectionPath)) {
			add(reinterpret_cast<const ProjectionPath *>(path)->subpath);
		} else if (is_vector_path(path) && path->pathkeys != NIL) {
			double share = 1;
			foreach (cell, filter_of_path(path).implied)
				share *= lfirst_node(RestrictInfo, cell)->norm_selec;
			rows += path->rows;
			passing += share * (path->param_info != nullptr ? path->param_info->ppi_rows : path->parent->rows);
			goal = &goal_of_path(path);
			has_no_rival |= goal->has_no_rival;
		}
	}

	/* Whether the joins spend more on dropped rows and on finding partners than a sort of their rows would cost. */
	bool wastes_more_than_sort(PlannerInfo *root, double joined, Cost unordered) const
	{
		/* The planner cannot count on a packed copy. Beams on pages repeat the earlier ones, so a row takes eight visits. */
		constexpr double kOperatorsPerLateRow = 8 * 200;
		constexpr double kOperatorsOfFewSearches = 4e5; /* no guess about a sort is trusted below that */
		const Cutoff *cutoff = cutoff_of(root);
		const double wanted = reads_first_rows(root) ? std::min(likely_rows_wanted(root), passing) : passing;
		const double read = std::clamp(passing * wanted / std::max(joined, 1.0), wanted, passing);
		const bool is_counted = rows_wanted(root) > 0 && (cutoff == nullptr || cutoff->groups == NIL);
		const Cost loop = hedge(loops, worst_loops);
		Cost looping = is_counted ? std::max(read, std::min(rows_wanted(root), rows)) * loop
								  : hedge(read * loop, rows * worst_loops);
		/* If NULL or NaN can come first, no guess of many partners ends the loops early. One such row brings the worst
		 * case to groups, and statistics rarely show it. */
		const bool may_tie = cutoff != nullptr && cutoff->key != nullptr && (cutoff->nulls_first || cutoff->nan_first);
		if (may_tie)
			looping = cutoff->groups != NIL ? hedge(looping, rows * worst_loops)
											: looping + share_of_nulls(root, *goal) * passing * loop;
		const Cost waste = (read - wanted) * kOperatorsPerLateRow * cpu_operator_cost + looping;
		const IndexOptInfo *index = goal->form.index;
		/* A score of a text or a multivector costs about as much as a page. */
		const Cost distance = is_graph_or_lists(index) ? uncounted_distance_cost(root, index) : seq_page_cost;
		return waste > std::max(unordered, has_no_rival ? kOperatorsOfFewSearches * cpu_operator_cost : 0) &&
			   waste > unordered + (may_tie ? std::min(joined, passing) : joined) * distance;
	}
};

} /* namespace */

/* The cost still decides on JIT, parallel workers and generic plans. So the rows wanted cost no more than the scan that
 * the search can turn to, and no guess makes them cost as much as compiling the statement. */
void leave_no_rival(PlannerInfo *root, RelOptInfo *rel, Path *search)
{
	constexpr double kMostOperators = 1e6, kRowsForLookups = 10000, kMostInJoin = 16;
	goal_of_path(search).has_no_rival = true;
	const Cost scan = cheapest_unordered(root, rel), most = std::min(scan, kMostOperators * cpu_operator_cost);
	const double wanted = std::min(likely_rows_wanted(root), std::max(rel->tuples, kRowsForLookups));
	const Cost run = (search->total_cost - search->startup_cost) * wanted / std::max(search->rows, wanted);
	/* For few rows, a join would compare each with all of its other side, whose size is a guess too. */
	search->rows = with_rows_to_spare(wanted, has_joins(root) ? std::min(rel->tuples, kRowsForLookups) : search->rows);
	rel->rows = with_rows_to_spare(wanted, rel->rows);
	/* PostgreSQL takes an unknown LIMIT for a tenth of the rows. */
	const double times = rows_read(root) > 0 ? search->rows / wanted : 10;
	search->startup_cost = std::min(search->startup_cost, most / 2);
	search->total_cost = 2 * search->startup_cost + std::min(run, most / 2) * times;
	if (has_joins(root) && scan < disable_cost) /* a sort of the join must not read all rows through the search */
		search->total_cost = std::max(search->total_cost, std::min(2 * scan, kMostInJoin * most * times));
}

void offer_searches(PlannerInfo *root, RelOptInfo *rel, const List *paths)
{
	Path *search = search_without_rival(root, rel, paths);
	ListCell *cell;
	foreach (cell, paths)
		prefer_counted_matches(root, rel, static_cast<Path *>(lfirst(cell)), paths);
	foreach (cell, paths)
		if (auto *path = static_cast<Path *>(lfirst(cell)); search == nullptr || path->pathkeys == NIL)
			add_path(rel, path);
	if (search == nullptr)
		return;
	leave_no_rival(root, rel, search);
	foreach (cell, rel->pathlist)
		if (!has_joins(root) || pathkeys_contained_in(search->pathkeys, static_cast<Path *>(lfirst(cell))->pathkeys))
			rel->pathlist = foreach_delete_current(rel->pathlist, cell);
	rel->partial_pathlist = has_joins(root) ? rel->partial_pathlist : NIL;
	add_path(rel, search);
}

bool has_order_of_search(const Path *path)
{
	OrderedInput input;
	input.add(path);
	return input.rows > 0;
}

void keep_order_of_search(PlannerInfo *root, RelOptInfo *rel)
{
	if (root->query_pathkeys == NIL || !bms_is_subset(root->all_baserels, rel->relids))
		return;
	const Cost unordered = cheapest_unordered(root, rel);
	const bool may_sort = IS_JOIN_REL(rel) && enable_sort && unordered < disable_cost;
	/* This runs for each order of the inputs, and changes the rows. PostgreSQL leaves the tuples of a join at 0. */
	if (IS_JOIN_REL(rel) && rel->tuples == 0)
		rel->tuples = rel->rows;
	const double joined = rel->tuples;
	List *ordered = NIL;
	ListCell *cell;
	foreach (cell, rel->pathlist) {
		auto *path = static_cast<Path *>(lfirst(cell));
		OrderedInput input;
		if (path->pathkeys != NIL && path->param_info == nullptr)
			input.add(path);
		if (input.rows > 0 && may_sort && input.wastes_more_than_sort(root, joined, unordered)) {
			rel->pathlist = foreach_delete_current(rel->pathlist, cell);
		} else if (input.has_no_rival) {
			rel->rows = path->rows = reads_first_rows(root) ? input.rows : path->rows;
			ordered = lappend(ordered, path);
		}
	}
	if (ordered != NIL) {
		rel->pathlist = ordered;
		rel->partial_pathlist = NIL;
	}
}

} /* namespace vecext::search */
