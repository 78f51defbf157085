/*
 * vector_plan.cpp: see vector_plan.h.
 */
#include <algorithm>
#include <utility>

#include "search/plan/vector_plan.h"

extern "C" {
#include "access/table.h"
#include "optimizer/clauses.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "optimizer/restrictinfo.h"
#include "parser/parsetree.h"
#include "utils/lsyscache.h"
}

#include "search/plan/condition_order.h"
#include "search/plan/late_rows.h"
#include "search/plan/list_conditions.h"
#include "search/plan/query_level.h"
#include "search/plan/rows_wanted.h"
#include "search/plan/unfit_indexes.h"
#include "search/run/vector_scan.h"

namespace vecext::search {

namespace {

/* ---- rows that the index has ---- */

/* Whether a condition is that a row has a vector. */
bool is_not_null_test(IndexOptInfo *index, const Expr *clause)
{
	if (!IsA(clause, NullTest))
		return false;
	const auto *test = reinterpret_cast<const NullTest *>(clause);
	return test->nulltesttype == IS_NOT_NULL && match_index_to_operand(reinterpret_cast<Node *>(test->arg), 0, index);
}

/* Whether all rows of an index pass a condition, which then need not be tested on them:
 * PostgreSQL leaves out of indrestrictinfo what the predicate of a partial one says. */
bool is_true_of_index(IndexOptInfo *index, RestrictInfo *info)
{
	const bool implied =
		list_member_ptr(index->rel->baserestrictinfo, info) && !list_member_ptr(index->indrestrictinfo, info);
	return implied || (is_hnsw(index) && is_not_null_test(index, info->clause));
}

/* Rows of an index. By the same statistics as the rows that pass a filter, so that the
 * share of these is right where both are not. */
double index_rows(PlannerInfo *root, const RelOptInfo *rel, const IndexOptInfo *index)
{
	const double rows = std::max(rel->tuples, 1.0);
	if (index->indpred == NIL)
		return rows;
	const Selectivity share =
		clauselist_selectivity(root, index->indpred, static_cast<int>(rel->relid), JOIN_INNER, nullptr);
	return std::clamp(rows * share, 1.0, rows);
}

/* ---- rows that the index does not have ---- */

bool is_not_null(const RangeTblEntry *rte, const IndexOptInfo *index)
{
	const auto column = static_cast<AttrNumber>(index->indexkeys[0]);
	if (column <= 0)
		return false;
	Relation table = table_open(rte->relid, NoLock); /* the query has locked it */
	const bool not_null = pg::is_column_not_null(RelationGetDescr(table), column);
	table_close(table, NoLock);
	return not_null;
}

/* Whether the quals let rows without a vector pass, as far as that is obvious. */
bool may_be_null(const RelOptInfo *rel, const RangeTblEntry *rte, const SearchGoal &goal)
{
	if (goal.ranged || is_not_null(rte, goal.form.index))
		return false;
	ListCell *cell;
	foreach (cell, rel->baserestrictinfo)
		if (is_not_null_test(goal.form.index, static_cast<const RestrictInfo *>(lfirst(cell))->clause))
			return false;
	return true;
}

/* Rows that an index may lack and that come before those of a walk. NaN, the cosine distance of a
 * zero norm, is above all numbers: where distances descend in the form, it comes first and passes
 * "form > bound". */
uint32 unindexed_that_matter(const RelOptInfo *rel, const RangeTblEntry *rte, const SearchGoal &goal)
{
	const bool passes_range = !goal.ranged || goal.range.form.scale < 0;
	uint32 kinds = 0;
	if (goal.ordered && goal.nulls_first && may_be_null(rel, rte, goal))
		kinds |= candidates::kNullRows;
	if (goal.ordered && goal.nan_first && passes_range)
		kinds |= candidates::kNanRows;
	return kinds;
}

/* ---- the plan ---- */

/* The nearest rows pass the range and &&, so only the other conditions of `tested` count as the filter. */
List *filter_of(const SearchGoal &goal, const List *tested)
{
	return list_delete_ptr(list_delete_ptr(list_copy(tested), goal.condition), goal.overlap);
}

double matches_of(PlannerInfo *root, const SearchGoal &goal, const List *tested)
{
	const RelOptInfo *rel = goal.form.index->rel;
	return clamp_row_est(rel->tuples * clauselist_selectivity(root, filter_of(goal, tested),
															  static_cast<int>(rel->relid), JOIN_INNER, nullptr));
}

/* Constant conditions have a node of their own above the scan. */
List *conditions_on_rows(const List *clauses)
{
	List *conditions = NIL;
	ListCell *cell;
	foreach (cell, clauses)
		if (!lfirst_node(RestrictInfo, cell)->pseudoconstant)
			conditions = lappend(conditions, lfirst(cell));
	return conditions;
}

/* The conditions on rows, with their lists rewritten. */
struct PlanQuals {
	List *quals = NIL;
	List *terms = NIL; /* for ListFilter::begin() */
};

PlanQuals quals_of(const FilterPaths &paths, const List *clauses)
{
	PlanQuals plan;
	ListCell *cell;
	foreach (cell, conditions_on_rows(clauses)) {
		const RestrictInfo *info = lfirst_node(RestrictInfo, cell);
		const ListCondition *rewritten = find_list_condition(paths.lists, info);
		plan.quals = lappend(plan.quals, rewritten != nullptr ? rewritten->clause : info->clause);
		plan.terms = lappend(plan.terms, rewritten != nullptr ? rewritten->terms : NIL);
	}
	return plan;
}

/* Whether the range joins the only table of an EXISTS, so that its first row usually ends the search. */
bool serves_exists(const PlannerInfo *root, const SearchGoal &goal)
{
	const RelOptInfo *rel = goal.form.index->rel;
	if (!goal.all_rows || bms_is_subset(goal.outer, rel->lateral_relids))
		return false;
	ListCell *cell;
	foreach (cell, root->join_info_list)
		if (const SpecialJoinInfo *join = lfirst_node(SpecialJoinInfo, cell);
			join->jointype == JOIN_SEMI && bms_equal(join->syn_righthand, named_relation(rel)))
			return true;
	return false;
}

FilterEstimates estimates_of(PlannerInfo *root, const SearchGoal &goal, const FilterPaths &paths, List *tested,
							 List *answered)
{
	constexpr double kRowsInTightRange = 50; /* however large the table is */
	const RelOptInfo *rel = goal.form.index->rel;
	const double nodes = index_rows(root, rel, goal.form.index);
	const auto operators_of = [&](const List *conditions) {
		QualCost cost;
		cost_qual_eval(&cost, quals_of(paths, filter_of(goal, conditions)).quals, root);
		return cpu_operator_cost > 0 ? cost.per_tuple / cpu_operator_cost : 0;
	};
	return {
		.limit = serves_exists(root, goal) ? 1 : rows_of_goal(root, goal),
		.ahead = rows_ahead(root),
		.read = rows_read(root),
		.rows = std::max(rel->tuples, 1.0),
		.pages = std::max<double>(rel->pages, 1),
		.nodes = nodes,
		.reach = std::min(nodes * goal.reach, has_tight_bound(goal) ? kRowsInTightRange : nodes),
		.matches = matches_of(root, goal, tested),
		.members = bitmap_rows(rel, paths.bitmap),
		.operators = operators_of(tested),
		.answered = operators_of(answered),
	};
}

SearchSpec spec_of(PlannerInfo *root, const RelOptInfo *rel, const SearchGoal &goal)
{
	List *const filter = filter_of(goal, rel->baserestrictinfo);
	const auto is_distance = [&](Node *node) {
		return IsA(node, OpExpr) && castNode(OpExpr, node)->opno == goal.form.ordering;
	};
	bool has_generic_subquery = false;
	ListCell *cell = nullptr;
	foreach (cell, root->glob->subroots)
		has_generic_subquery |= has_parameter(lfirst_node(PlannerInfo, cell)->parse->jointree, PARAM_EXTERN);
	return {
		.ordered = goal.ordered,
		.nulls_first = goal.ordered && goal.nulls_first,
		.nan_first = goal.ordered && goal.nan_first,
		.unindexed = unindexed_that_matter(rel, planner_rt_fetch(rel->relid, root), goal),
		.ranged = goal.ranged,
		.strict = goal.ranged && goal.range.strict,
		.scale = goal.ranged ? goal.range.form.scale : 1,
		.offset = goal.ranged ? goal.range.form.offset : 0,
		.all_rows = goal.all_rows && !serves_exists(root, goal),
		.may_miss = goal.may_miss,
		.exact = goal.exact,
		.sorted_above = places_late_rows(root),
		.knows_values = goal.outer == nullptr && knows_values(filter) && !has_generic_subquery,
		.has_floor = has_node(extract_actual_clauses(filter, false), is_distance),
		.function = get_opcode(goal.form.ordering),
	};
}

/* Constant quals put a node of their own above the bitmap scan; there is one above ours, too. */
const Plan *bitmap_scan_at(const ListCell *custom_plan)
{
	auto *plan = static_cast<const Plan *>(lfirst(custom_plan));
	while (plan != nullptr && !IsA(plan, BitmapHeapScan))
		plan = outerPlan(plan);
	if (plan == nullptr)
		elog(ERROR, "no bitmap scan in the plan for a bitmap");
	return plan;
}

/* A bitmap knows nothing of join clauses. Its plan has parameters for lateral references, so these never look equal. */
bool is_left_by_a_bitmap(const RelOptInfo *rel, const RestrictInfo *info, const List *custom_plans)
{
	ListCell *cell;
	foreach (cell, custom_plans)
		if (list_member(bitmap_scan_at(cell)->qual, info->clause) || !list_member_ptr(rel->baserestrictinfo, info) ||
			rel->lateral_relids != nullptr)
			return true;
	return false;
}

List *answered_by_bitmaps(const RelOptInfo *rel, const List *conditions, const List *custom_plans)
{
	List *answered = NIL;
	ListCell *cell;
	foreach (cell, conditions)
		if (!is_left_by_a_bitmap(rel, lfirst_node(RestrictInfo, cell), custom_plans))
			answered = lappend(answered, lfirst(cell));
	return answered;
}

/* For each qual of the plan, the kTest bits. */
List *tests_of(const SearchGoal &goal, const List *clauses, const ConditionOrder &order, const List *custom_plans)
{
	IndexOptInfo *index = goal.form.index;
	List *tests = NIL;
	ListCell *cell;
	foreach (cell, clauses) {
		RestrictInfo *info = lfirst_node(RestrictInfo, cell);
		int test = kTestOnTable;
		if (info == order.on_result)
			test |= kTestOnResult;
		if (list_member_ptr(order.on_candidates, info) && !is_true_of_index(index, info) && info != goal.overlap)
			test |= kTestOnIndex;
		if (is_left_by_a_bitmap(index->rel, info, custom_plans))
			test |= kTestOnBitmap;
		tests = lappend_int(tests, list_member_ptr(order.once, info) ? kTestOnce : test);
	}
	return tests;
}

/* VectorScanPlan::bypassable. */
List *bypassable_quals(const FilterPaths &paths, const List *quals)
{
	List *positions = paths.bitmap != nullptr ? list_make1_int(kNoQual) : NIL;
	ListCell *cell, *qual;
	foreach (cell, paths.bypassable) {
		const ListCondition *condition = find_list_condition(paths.lists, static_cast<RestrictInfo *>(lfirst(cell)));
		positions = lappend_int(positions, kNoQual);
		foreach (qual, quals)
			if (condition != nullptr && lfirst(qual) == condition->clause)
				llast_int(positions) = foreach_current_index(qual);
	}
	return positions;
}

/* Adds the leaves of a tree of AND and OR, from left to right. */
List *add_terms(List *terms, void *condition)
{
	check_stack_depth();
	ListCell *cell;
	foreach (cell, branches_of(condition))
		terms = add_terms(terms, lfirst(cell));
	return branches_of(condition) == NIL ? lappend(terms, condition) : terms;
}

/* The term is known by its address, because an equal one may have other guards. PostgreSQL 18 makes one index clause of
 * several comparisons below OR, which all have the same guards. */
int term_of(const IndexClause *clause, const List *terms)
{
	void *source = clause->rinfo->clause;
	if (is_orclause(source) && IsA(linitial(branches_of(source)), OpExpr))
		source = linitial(branches_of(source));
	int found = kNoTerm;
	ListCell *cell;
	foreach (cell, terms)
		if (lfirst(cell) == source && std::exchange(found, foreach_current_index(cell)) != kNoTerm)
			return kNoTerm;
	return found;
}

/* VectorScanPlan::key_terms. */
List *key_terms_of(const PlanQuals &plan, const List *bitmaps)
{
	List *terms = NIL, *scans = NIL, *numbers = NIL;
	ListCell *cell, *own;
	forboth(cell, plan.quals, own, plan.terms)
	{
		if (lfirst(own) != NIL)
			terms = add_terms(terms, lfirst(cell));
	}
	foreach (cell, terms != NIL ? bitmaps : NIL)
		scans = list_concat(scans, index_scans_of_path(static_cast<Path *>(lfirst(cell))));
	foreach (cell, scans)
		foreach (own, lfirst_node(IndexPath, cell)->indexclauses) {
			const IndexClause *clause = lfirst_node(IndexClause, own);
			for (int i = 0; i < list_length(clause->indexquals); i++)
				numbers = lappend_int(numbers, term_of(clause, terms));
		}
	return numbers;
}

/* Only a statement that locks or changes rows can test them again. */
List *quals_for_recheck(const PlannerInfo *root, List *clauses)
{
	if (root->rowMarks == NIL && root->parse->commandType == CMD_SELECT)
		return NIL;
	List *quals = NIL;
	ListCell *cell;
	foreach (cell, extract_actual_clauses(clauses, false))
		quals = lappend(quals, with_lookups(root, static_cast<Expr *>(lfirst(cell))));
	return quals;
}

/* A lookup in a list of keys is cheap, so it precedes the dear conditions. It never precedes a policy. */
List *with_implied(const PlannerInfo *root, const List *clauses, const List *implied)
{
	constexpr double kCheapOperators = 10;
	int place = list_length(clauses);
	for (; place > 0; place--)
		if (const auto *last = list_nth_node(RestrictInfo, clauses, place - 1);
			last->eval_cost.per_tuple < kCheapOperators * cpu_operator_cost ||
			last->security_level < root->qual_security_level)
			break;
	return list_concat(list_concat(list_truncate(list_copy(clauses), place), implied), list_copy_tail(clauses, place));
}

/* As vector_scan.h lists them, but for the terms and the quals for a recheck. */
List *expressions_of(PlannerInfo *root, const SearchGoal &goal)
{
	List *const fixed = list_make5(goal.form.query, goal.form.distance, goal.ranged ? goal.range.bound : nullptr,
								   goal.two_queries ? goal.range.form.query : nullptr, goal.overlap_operand);
	return list_concat(fixed, limit_of_goal(root, goal));
}

Plan *plan_vector_scan(PlannerInfo *root, RelOptInfo *rel, CustomPath *path, List *tlist, List *clauses,
					   List *custom_plans)
{
	const SearchGoal &goal = goal_of_path(&path->path);
	const FilterPaths &filter = filter_of_path(&path->path);
	List *const recheck = quals_for_recheck(root, clauses);
	clauses = with_implied(root, clauses, filter.implied);
	const List *on_rows = conditions_on_rows(clauses);
	/* Testing a bound on each candidate of an inverted index would measure them all. */
	const ConditionOrder order =
		order_conditions(root, on_rows, is_approximate_inverted(goal.form.index) ? goal.condition : nullptr);
	List *const tested = list_difference_ptr(clauses, order.once);
	const PlanQuals quals = quals_of(filter, on_rows);
	CustomScan *scan = makeNode(CustomScan);
	scan->scan.plan.targetlist = tlist;
	scan->scan.plan.qual = quals.quals;
	scan->scan.scanrelid = rel->relid;
	scan->flags = path->flags;
	scan->methods = &vector_scan_methods;
	scan->custom_exprs =
		list_insert_nth(list_copy(lsecond_node(List, path->custom_private)), kTermsExpression, quals.terms);
	scan->custom_exprs = list_insert_nth(scan->custom_exprs, kRecheckExpression, recheck);
	const bool reads_settings = (root->parent_root != nullptr || has_joins(root)) &&
								contain_mutable_functions(reinterpret_cast<Node *>(quals.quals));
	const ScanFacts facts = {
		.index = goal.form.index->indexoid,
		.inverted = !is_hnsw(goal.form.index),
		.examples = goal.form.examples,
		.by_cosine = goal.form.by_cosine,
		.guarded = hides_rows(root),
		.reads_settings = reads_settings,
		.changes_settings = reads_settings && may_change_settings(root),
		.estimates = estimates_of(root, goal, filter, tested, answered_by_bitmaps(rel, tested, custom_plans)),
		.matches_without_lists = filter.lists != NIL ? matches_of(root, goal, without_lists(filter.lists, tested)) : 0,
		.spec = spec_of(root, rel, goal),
	};
	if (facts.spec.unindexed & candidates::kNullRows)
		note_null_rows(root, goal.form.index);
	scan->custom_private =
		encode_plan({facts, tests_of(goal, on_rows, order, custom_plans), bypassable_quals(filter, quals.quals),
					 key_terms_of(quals, path->custom_paths)});
	ListCell *cell;
	foreach (cell, custom_plans) /* only what makes the bitmap */
		scan->custom_plans = lappend(scan->custom_plans, outerPlan(bitmap_scan_at(cell)));
	return &scan->scan.plan;
}

const CustomPathMethods path_methods = {"Vector Search", plan_vector_scan, nullptr};

} /* namespace */

CustomPath *make_vector_path(PlannerInfo *root, const SearchGoal &goal, const FilterPaths &filter)
{
	RelOptInfo *rel = goal.form.index->rel;
	List *const expressions = expressions_of(root, goal);
	CustomPath *custom = makeNode(CustomPath);
	custom->path.pathtype = T_CustomScan;
	custom->path.parent = rel;
	custom->path.pathtarget = rel->reltarget;
	custom->path.param_info = get_baserel_parampathinfo(root, rel, goal.outer);
	custom->path.parallel_safe =
		rel->consider_parallel &&
		is_parallel_safe(root, reinterpret_cast<Node *>(list_concat_copy(expressions, filter.implied)));
	custom->path.pathkeys = goal.ordered ? list_make1(linitial(root->query_pathkeys)) : NIL;
	custom->flags = CUSTOMPATH_SUPPORT_PROJECTION;
	custom->methods = &path_methods;
	custom->custom_paths = list_concat(filter.bitmap != nullptr ? list_make1(filter.bitmap) : NIL, filter.list_bitmaps);
	custom->custom_private =
		list_make3(const_cast<SearchGoal *>(&goal), expressions, const_cast<FilterPaths *>(&filter));
	return custom;
}

SearchGoal &goal_of_path(const Path *path)
{
	return *static_cast<SearchGoal *>(linitial(reinterpret_cast<const CustomPath *>(path)->custom_private));
}

const FilterPaths &filter_of_path(const Path *path)
{
	return *static_cast<const FilterPaths *>(lthird(reinterpret_cast<const CustomPath *>(path)->custom_private));
}

bool may_begin_with_nulls(const PlannerInfo *root, const SearchGoal &goal)
{
	const RelOptInfo *rel = goal.form.index->rel;
	return (unindexed_that_matter(rel, root->simple_rte_array[rel->relid], goal) & candidates::kNullRows) != 0;
}

IndexOptInfo *index_of_path(const Path *path)
{
	return goal_of_path(path).form.index;
}

bool is_vector_path(const Path *path)
{
	return IsA(path, CustomPath) && reinterpret_cast<const CustomPath *>(path)->methods == &path_methods;
}

} /* namespace vecext::search */
