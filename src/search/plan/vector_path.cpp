/*
 * vector_path.cpp: see vector_path.h.
 */
#include <algorithm>

#include "search/plan/vector_path.h"

#include "search/run/count_scan.h"
#include "search/run/range_switch.h"
#include "search/run/reorder.h"
#include "search/run/vector_scan.h"

extern "C" {
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "optimizer/restrictinfo.h"
#include "utils/plancache.h"
}

#include "pg/settings.h"
#include "search/plan/bitmap_path.h"
#include "search/plan/condition_order.h"
#include "search/plan/count_path.h"
#include "search/plan/cutoff.h"
#include "search/plan/id_conditions.h"
#include "search/plan/join_keys.h"
#include "search/plan/late_rows.h"
#include "search/plan/missed_rows.h"
#include "search/plan/no_sort.h"
#include "search/plan/parallel_lateral.h"
#include "search/plan/query_level.h"
#include "search/plan/range_estimate.h"
#include "search/plan/rows_wanted.h"
#include "search/plan/shared_conditions.h"
#include "search/plan/unfit_indexes.h"
#include "search/plan/vector_cost.h"
#include "search/plan/vector_plan.h"

namespace vecext::search {

namespace {

bool enable_filtered_scan = true;

const config_enum_entry strategy_choices[] = {
	{"auto", kChooseStrategy, false},
	{"lazy", static_cast<int>(Strategy::kLazy), false},
	{"steered", static_cast<int>(Strategy::kSteered), false},
	{"among", static_cast<int>(Strategy::kAmong), false},
	{"exact", static_cast<int>(Strategy::kExact), false},
	{"table", static_cast<int>(Strategy::kTable), false},
	{nullptr, 0, false},
};

/* ---- what applies ---- */

bool is_plain_table(const RelOptInfo *rel, const RangeTblEntry *rte)
{
	if (rel->reloptkind != RELOPT_BASEREL && rel->reloptkind != RELOPT_OTHER_MEMBER_REL)
		return false;
	if (rte->rtekind != RTE_RELATION || rte->tablesample != nullptr || rte->inh)
		return false;
	return rte->relkind == RELKIND_RELATION || rte->relkind == RELKIND_MATVIEW;
}

/* UPDATE, DELETE and MERGE change all rows that their conditions name, not nearly all. */
bool is_written(const PlannerInfo *root, Relids relids)
{
	return bms_overlap(relids, root->all_result_relids);
}

/* How the rows of a relation may be put in the order of a distance. */
enum class Ordering {
	kNearest, /* by the graph: only the first rows are read */
	kForced,  /* by the graph: the user has switched the alternative off */
	kExact,
};

Ordering ordering_of(PlannerInfo *root, const RelOptInfo *rel)
{
	const bool forced = !enable_seqscan || !enable_sort;
	if (forced && !enable_filtered_scan)
		return Ordering::kForced; /* as pgvector plans it */
	if (cutoff_of(root) != nullptr)
		return Ordering::kNearest;
	if (is_missed_by_joins(root, rel) || aggregates_all_rows(root))
		return Ordering::kExact;
	if (reads_first_rows(root))
		return would_lose_late_rows(root) ? Ordering::kExact : Ordering::kNearest;
	return forced ? Ordering::kForced : Ordering::kExact;
}

/* ---- goals ---- */

SearchGoal *goal_at(const ListCell *cell)
{
	return static_cast<SearchGoal *>(lfirst(cell));
}

/* Each index has a path of its own, or a plain scan of one would have no node to compete with. */
List *order_goals(PlannerInfo *root, const List *indexes)
{
	List *goals = NIL;
	ListCell *cell;
	foreach (cell, indexes) {
		SearchGoal goal = {};
		if (match_order(root, lfirst_node(IndexOptInfo, cell), &goal))
			goals = lappend(goals, candidates::create<SearchGoal>(goal));
	}
	return goals;
}

List *range_goals(PlannerInfo *root, const List *indexes, const List *conditions)
{
	List *goals = NIL;
	ListCell *condition, *index;
	foreach (condition, conditions)
		foreach (index, indexes) {
			SearchGoal goal = {};
			if (match_range(root, lfirst_node(IndexOptInfo, index), lfirst_node(RestrictInfo, condition), &goal))
				goals = lappend(goals, candidates::create<SearchGoal>(goal));
		}
	return goals;
}

/* A partitionwise join would have to translate a goal for the partitions of the outer side. */
bool can_take_outer_rows(const RelOptInfo *rel)
{
	return !IS_OTHER_REL(rel) || !rel->consider_partitionwise_join;
}

/* The relation's own conditions, and those of joins that a nested loop can hand down. Such a
 * loop would test a volatile condition again and again. */
List *searchable_conditions(PlannerInfo *root, RelOptInfo *rel)
{
	List *conditions = list_copy(rel->baserestrictinfo);
	if (rel->joininfo == NIL || !can_take_outer_rows(rel) || volatile_conditions(root, conditions) != NIL)
		return conditions;
	ListCell *cell;
	foreach (cell, rel->joininfo) {
		RestrictInfo *condition = lfirst_node(RestrictInfo, cell);
		if (join_clause_is_movable_to(condition, rel) && !is_written(root, condition->clause_relids))
			conditions = lappend(conditions, condition);
	}
	return conditions;
}

/* Whether the node adds anything to what PostgreSQL plans for this order. */
bool is_worth_it(const PlannerInfo *root, const RelOptInfo *rel, const SearchGoal &goal, Ordering ordering)
{
	const bool part_is_read = root->tuple_fraction > 0;
	if (ordering == Ordering::kNearest || (ordering == Ordering::kForced && is_approximate_inverted(goal.form.index)))
		return true;
	/* A cursor starts sooner than over a sort, and allows WHERE CURRENT OF. */
	if (ordering == Ordering::kExact)
		return part_is_read && root->parent_root == nullptr && root->parse->limitCount == nullptr &&
			   !aggregates_all_rows(root);
	/* A plain index scan ends where hnsw.ef_search tells it to, and cannot do other forms. */
	const bool goes_on = hnsw::hnsw_iterative_scan != static_cast<int>(hnsw::IterativeScan::kOff);
	return rel->baserestrictinfo != NIL || root->parse->limitCount != nullptr || (part_is_read && !goes_on) ||
		   goal.form.scale != 1 || goal.form.offset != 0 || goal.nulls_first;
}

/* ---- rows within a range ---- */

/* Whether the range only ends a search for the nearest rows. That is the best plan whatever
 * the range keeps, so this common query is spared the sample. */
bool ends_nearest(const PlannerInfo *root, const List *orders, const SearchGoal &range)
{
	ListCell *cell;
	foreach (cell, orders)
		if (goal_at(cell)->condition == range.condition && !goal_at(cell)->two_queries)
			return !has_joins(root);
	return false;
}

/* The share of the rows that a bound keeps, or hnsw::kUnknownShare to leave PostgreSQL's guess of a third.
 * Without a sample a bound counts as tight, unless generic plans are forced or the graph gives the order. */
double share_of_range(PlannerInfo *root, const SearchGoal &goal, const List *nearest)
{
	if (ends_nearest(root, nearest, goal))
		return hnsw::kTightShare;
	const double share = estimate_share(root, goal.range);
	if (share > 0 || nearest != NIL || plan_cache_mode == PLAN_CACHE_MODE_FORCE_GENERIC_PLAN)
		return share;
	if (has_joins(root) || (root->query_pathkeys != NIL && root->tuple_fraction > 0))
		note_risk_of_bound(root, goal.range);
	return hnsw::kTightShare;
}

/* A tight bound may keep no row at all. So under EXISTS or a LIMIT without an order, a scan cannot
 * count on an early end. */
void expect_no_early_end(const List *paths)
{
	ListCell *cell;
	foreach (cell, paths) {
		auto *path = static_cast<Path *>(lfirst(cell));
		path->startup_cost = path->total_cost;
	}
}

void estimate_rows_again(PlannerInfo *root, RelOptInfo *rel)
{
	const double guessed = rel->rows;
	ListCell *cell;
	set_baserel_size_estimates(root, rel);
	foreach (cell, list_concat_copy(rel->pathlist, rel->partial_pathlist)) {
		auto *path = static_cast<Path *>(lfirst(cell));
		if (path->param_info == nullptr)
			path->rows = clamp_row_est(path->rows * rel->rows / guessed);
	}
}

/* `nearest` are the goals of a search for the nearest rows, if the query is one. */
void estimate_ranges(PlannerInfo *root, RelOptInfo *rel, const List *ranges, const List *nearest)
{
	ListCell *cell;
	foreach (cell, ranges) {
		SearchGoal *goal = goal_at(cell);
		count_cost_of_range(root, *goal);
		const double share = share_of_range(root, *goal, nearest);
		goal->reach = std::max(share, hnsw::kTightShare);
		if (share > 0)
			goal->condition->norm_selec = goal->condition->outer_selec = share;
		if (share == hnsw::kTightShare && root->query_pathkeys == NIL &&
			list_member_ptr(rel->baserestrictinfo, goal->condition))
			expect_no_early_end(rel->pathlist);
	}
	if (ranges != NIL)
		estimate_rows_again(root, rel);
}

double reach_of_order(const SearchGoal &order, const List *ranges)
{
	if (order.two_queries && order.condition->norm_selec > 0)
		return order.condition->norm_selec;
	ListCell *cell;
	foreach (cell, ranges)
		if (goal_at(cell)->condition == order.condition)
			return goal_at(cell)->reach;
	return 1;
}

/* ---- paths ---- */

bool is_plain_scan(const Path *path)
{
	return IsA(path, IndexPath) && is_approximate(reinterpret_cast<const IndexPath *>(path)->indexinfo);
}

/* PostgreSQL's paths as they would be without approximate indexes. */
void add_other_paths(PlannerInfo *root, RelOptInfo *rel)
{
	List *const indexes = rel->indexlist;
	rel->indexlist = NIL;
	ListCell *cell;
	foreach (cell, indexes)
		if (!is_approximate(lfirst_node(IndexOptInfo, cell)))
			rel->indexlist = lappend(rel->indexlist, lfirst(cell));
	add_path(rel, create_seqscan_path(root, rel, rel->lateral_relids, 0));
	create_index_paths(root, rel);
	create_tidscan_paths(root, rel);
	rel->indexlist = indexes;
}

/* Paths are sorted by cost. A plain scan has pushed out better ones than are left only if no
 * path that needs no join comes before it. */
void remove_plain_scans(PlannerInfo *root, RelOptInfo *rel)
{
	bool has_other = false, pushed_out = false;
	ListCell *cell;
	foreach (cell, rel->pathlist) {
		const auto *path = static_cast<const Path *>(lfirst(cell));
		if (is_plain_scan(path)) {
			pushed_out |= !has_other;
			rel->pathlist = foreach_delete_current(rel->pathlist, cell);
		} else {
			has_other |= bms_equal(PATH_REQ_OUTER(path), rel->lateral_relids);
		}
	}
	if (pushed_out)
		add_other_paths(root, rel);
}

/* The goals that the statement allows, complete. */
List *allowed_goals(PlannerInfo *root, RelOptInfo *rel, const List *indexes, const List *orders, Ordering ordering)
{
	List *ranges = range_goals(root, indexes, searchable_conditions(root, rel));
	const bool may_miss = ranges != NIL && may_miss_rows(root, rel);
	const Cutoff *cutoff = cutoff_of(root);
	const List *nearest = ordering == Ordering::kNearest ? orders : NIL;
	if (may_miss || nearest != NIL)
		estimate_ranges(root, rel, ranges, nearest);
	else
		ranges = NIL;
	List *goals = NIL;
	ListCell *cell;
	foreach (cell, orders) {
		SearchGoal *goal = goal_at(cell);
		goal->reach = reach_of_order(*goal, ranges);
		goal->may_miss = may_miss;
		const bool is_exact_if_forced = goal->ranged || is_approximate_inverted(goal->form.index);
		goal->all_rows = ordering == Ordering::kExact || (ordering == Ordering::kForced && is_exact_if_forced);
		/* A bound makes a search approximate wherever that does no harm. */
		const bool ends_outside = ordering == Ordering::kExact && may_end_at_outer_limit(root);
		goal->exact = (cutoff != nullptr ? cutoff->exact : ends_outside) && !(goal->ranged && may_miss);
		goal->all_rows &= !goal->exact;
		goal->outer = rel->lateral_relids;
		if (goal->exact || is_worth_it(root, rel, *goal, ordering) || (goal->ranged && may_miss))
			goals = lappend(goals, goal);
	}
	foreach (cell, ranges) {
		SearchGoal *goal = goal_at(cell);
		const Relids joined = bms_difference(goal->condition->clause_relids, rel->relids);
		goal->may_miss = may_miss;
		goal->all_rows =
			(ordering != Ordering::kNearest && rows_wanted(root) <= 0) || !bms_is_empty(joined) || cutoff != nullptr;
		goal->outer = bms_is_empty(joined) ? rel->lateral_relids : bms_union(joined, rel->lateral_relids);
		if (may_miss && !ends_nearest(root, nearest, *goal))
			goals = lappend(goals, goal);
	}
	return goals;
}

List *paths_of(PlannerInfo *root, RelOptInfo *rel, const List *goals)
{
	const JoinKeys keys = goals != NIL ? join_keys(root, rel, goal_at(list_head(goals))->outer) : JoinKeys{};
	const FilterPaths *filter = nullptr;
	const RestrictInfo *served = nullptr;
	List *paths = NIL;
	ListCell *cell;
	foreach (cell, goals) {
		if (filter == nullptr || served != goal_at(cell)->overlap) {
			served = goal_at(cell)->overlap;
			filter = filter_paths(root, rel, served, keys);
		}
		const SearchGoal &goal = *goal_at(cell);
		const bool is_joined = !bms_is_subset(goal.outer, rel->lateral_relids);
		const FilterPaths *bitmaps = is_joined ? with_join_bitmap(root, rel, served, goal.outer, filter) : filter;
		CustomPath *custom = make_vector_path(root, goal, *bitmaps);
		cost_vector_path(root, &custom->path, goal, *bitmaps);
		paths = lappend(paths, custom);
	}
	return paths;
}

bool may_search(const PlannerInfo *root, const RelOptInfo *rel)
{
	return enable_filtered_scan && enable_indexscan && !is_written(root, rel->relids) &&
		   !is_missed_by_joins(root, rel) && (rel->lateral_relids == nullptr || can_take_outer_rows(rel));
}

const List *graph_paths(PlannerInfo *root, RelOptInfo *rel, const List *indexes)
{
	const List *orders = order_goals(root, indexes);
	if (orders != NIL && enable_filtered_scan)
		order_by_window_of_rank(root);
	const Ordering ordering = ordering_of(root, rel);
	const List *goals = may_search(root, rel) ? allowed_goals(root, rel, indexes, orders, ordering) : NIL;
	const List *paths = paths_of(root, rel, goals);
	/* A plain scan may end with too few rows, so it stays only where the user has asked for it. */
	const bool as_in_pgvector = orders == NIL || is_hnsw(goal_at(list_head(orders))->form.index);
	const bool asked_for = !enable_filtered_scan || (ordering == Ordering::kForced && goals == NIL && as_in_pgvector);
	if (ordering == Ordering::kExact || !asked_for)
		remove_plain_scans(root, rel);
	return paths;
}

/* A bound counts as tight. If it is not, the search costs little more than measuring every row. */
List *postings_goals(PlannerInfo *root, RelOptInfo *rel, const List *indexes)
{
	List *goals = order_goals(root, indexes);
	if (goals != NIL)
		order_by_window_of_rank(root);
	goals = list_concat(goals, range_goals(root, indexes, searchable_conditions(root, rel)));
	ListCell *cell;
	foreach (cell, goals) {
		SearchGoal *goal = goal_at(cell);
		const Relids joined = goal->ordered ? nullptr : bms_difference(goal->condition->clause_relids, rel->relids);
		goal->outer = bms_is_empty(joined) ? rel->lateral_relids : bms_union(joined, rel->lateral_relids);
		goal->reach = goal->ranged ? hnsw::kTightShare : 1;
		add_overlap(root, goal);
	}
	return goals;
}

const List *postings_paths(PlannerInfo *root, RelOptInfo *rel, const List *indexes)
{
	if (!enable_filtered_scan || !enable_indexscan || (rel->lateral_relids != nullptr && !can_take_outer_rows(rel)))
		return NIL;
	return paths_of(root, rel, postings_goals(root, rel, indexes));
}

} /* namespace */

void define_filtered_scan()
{
	pg::define_setting(DefineCustomBoolVariable, "vecext.enable_filtered_scan",
					   "Lets the planner use the node Vector Search.",
					   "It finds as many rows as LIMIT asks for, whatever the filter.", &enable_filtered_scan, true,
					   PGC_USERSET, GUC_EXPLAIN, nullptr, nullptr, nullptr);
	pg::define_setting(DefineCustomEnumVariable, "vecext.filter_strategy",
					   "How the node Vector Search goes about a filter.",
					   "\"auto\" chooses by cost; the others are for tests and measurements.", &filter_strategy,
					   kChooseStrategy, strategy_choices, PGC_USERSET, 0, nullptr, nullptr, nullptr);
	RegisterCustomScanMethods(&vector_scan_methods);
	RegisterCustomScanMethods(&count_scan_methods);
	RegisterCustomScanMethods(&reorder_methods);
	RegisterCustomScanMethods(&cutoff_methods);
	RegisterCustomScanMethods(&range_switch_methods);
}

void add_search_paths(PlannerInfo *root, RelOptInfo *rel, RangeTblEntry *rte)
{
	share_lateral_searches(root, rel, rte);
	if (rte->inh)
		keep_order_of_search(root, rel);
	if (!is_plain_table(rel, rte) || IS_DUMMY_REL(rel))
		return;
	discount_lookups_of_keys(root, rel);
	add_id_paths(root, rel);
	add_shared_paths(root, rel);
	add_count_paths(root, rel);
	if (!IS_OTHER_REL(rel) && may_search(root, rel))
		seek_cutoff(root, rel);
	note_unfit_index(root, rel);
	const List *paths = NIL;
	if (const List *indexes = usable_indexes(rel, is_approximate))
		paths = graph_paths(root, rel, indexes);
	if (const List *indexes = usable_indexes(rel, is_exact_inverted))
		paths = list_concat_copy(paths, postings_paths(root, rel, indexes));
	offer_searches(root, rel, paths);
}

void prepare_partition(PlannerInfo *root, RelOptInfo *rel)
{
	if (IS_OTHER_REL(rel) && is_plain_table(rel, root->simple_rte_array[rel->relid]) && may_search(root, rel))
		seek_cutoff(root, rel);
}

Path *exact_search_for(PlannerInfo *root, SearchGoal goal, Relids outer)
{
	RelOptInfo *rel = goal.form.index->rel;
	if (!is_plain_table(rel, root->simple_rte_array[rel->relid]) || !may_search(root, rel))
		return nullptr;
	order_by_window_of_rank(root);
	if (!reads_first_rows(root) || (cutoff_of(root) == nullptr && aggregates_all_rows(root)))
		return nullptr;
	goal.exact = true;
	goal.reach = 1;
	goal.outer = outer;
	const List *joined = get_baserel_parampathinfo(root, rel, outer)->ppi_clauses;
	if (!goal.form.examples)
		add_range_of_order(root, &goal, joined);
	if (is_exact_inverted(goal.form.index))
		add_overlap(root, &goal, joined);
	else if (goal.ranged && may_miss_rows(root, rel))
		return nullptr; /* a search within the bound need not be exact */
	return static_cast<Path *>(linitial(paths_of(root, rel, list_make1(candidates::create<SearchGoal>(goal)))));
}

} /* namespace vecext::search */
