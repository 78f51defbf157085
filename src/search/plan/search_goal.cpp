/*
 * search_goal.cpp: see search_goal.h.
 */
#include "search/plan/search_goal.h"

extern "C" {
#include "access/htup_details.h"
#include "catalog/pg_class.h"
#include "utils/datum.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
}

#include "search/plan/rows_wanted.h"
#include "hnsw/access_method.h"
#include "hnsw/cost.h"
#include "hnsw/search/sources.h"
#include "inverted/access_method.h"
#include "inverted/pages/options.h"
#include "inverted/search/cost.h"

namespace vecext::search {

namespace {

bool is_inverted(const IndexOptInfo *index)
{
	return reinterpret_cast<void *>(index->amcostestimate) ==
		   reinterpret_cast<void *>(inverted::inverted_cost_estimate);
}

ambuild_function build_function_of(Oid index)
{
	HeapTuple tuple = SearchSysCache1(RELOID, ObjectIdGetDatum(index));
	if (!HeapTupleIsValid(tuple))
		return nullptr;
	const Oid access_method = reinterpret_cast<Form_pg_class>(GETSTRUCT(tuple))->relam;
	ReleaseSysCache(tuple);
	const IndexAmRoutine *routine = GetIndexAmRoutineByAmId(access_method, true);
	return routine != nullptr ? routine->ambuild : nullptr;
}

/* Constants may differ in their type modifier alone. */
bool is_same_query(Expr *a, Expr *b)
{
	if (!IsA(a, Const) || !IsA(b, Const))
		return equal(a, b);
	const Const *first = castNode(Const, a), *second = castNode(Const, b);
	return !first->constisnull && !second->constisnull &&
		   datum_image_eq(first->constvalue, second->constvalue, false, -1);
}

/* An exact index must miss no row. After several operations, rounding can have moved a bound anywhere. */
bool match_usable_range(PlannerInfo *root, IndexOptInfo *index, Expr *condition, DistanceRange *range)
{
	return match_distance_range(root, index, condition, range) && (range->form.steps <= 1 || !is_exact_inverted(index));
}

/* Without an order of ours the LIMIT may be another order's. */
bool has_own_limit(const PlannerInfo *root, const SearchGoal &goal)
{
	return !goal.all_rows && (goal.ordered || root->query_pathkeys == NIL);
}

} /* namespace */

bool has_tight_bound(const SearchGoal &goal)
{
	return goal.ranged && goal.reach <= hnsw::kTightShare;
}

bool is_hnsw(const IndexOptInfo *index)
{
	return reinterpret_cast<void *>(index->amcostestimate) == reinterpret_cast<void *>(hnsw::hnsw_cost_estimate);
}

bool is_searchable_method(Oid access_method)
{
	const IndexAmRoutine *routine = GetIndexAmRoutineByAmId(access_method, true);
	return routine != nullptr && (routine->ambuild == hnsw::hnsw_build || routine->ambuild == inverted::inverted_build);
}

bool is_hnsw_index(Oid index)
{
	return build_function_of(index) == hnsw::hnsw_build;
}

bool is_searchable(Oid index)
{
	const ambuild_function build = build_function_of(index);
	return build == hnsw::hnsw_build || build == inverted::inverted_build;
}

bool is_exact_inverted(const IndexOptInfo *index)
{
	return is_inverted(index) && !inverted::has_codes(inverted::opclass_traits(index).kind);
}

bool is_max_sim(const IndexOptInfo *index)
{
	return is_inverted(index) && inverted::opclass_traits(index).kind == inverted::ValueKind::kMultivector;
}

bool is_dense_lists(const IndexOptInfo *index)
{
	return is_inverted(index) && inverted::is_dense(inverted::opclass_traits(index).kind);
}

bool is_approximate_inverted(const IndexOptInfo *index)
{
	return is_inverted(index) && inverted::has_codes(inverted::opclass_traits(index).kind);
}

Cost uncounted_distance_cost(PlannerInfo *root, const IndexOptInfo *index)
{
	return is_hnsw(index) ? hnsw::uncounted_distance_cost(root, index) : inverted::uncounted_distance_cost(index);
}

List *usable_indexes(const RelOptInfo *rel, bool (*is_of_kind)(const IndexOptInfo *))
{
	List *indexes = NIL;
	ListCell *cell;
	foreach (cell, rel->indexlist) {
		IndexOptInfo *index = lfirst_node(IndexOptInfo, cell);
		if (is_of_kind(index) && !index->hypothetical && index->nkeycolumns == 1 &&
			(index->indpred == NIL || index->predOK))
			indexes = lappend(indexes, index);
	}
	return indexes;
}

/* Prefers a bound that is known to have the query of the order. */
void add_range_of_order(PlannerInfo *root, SearchGoal *goal, const List *conditions)
{
	const DistanceForm &order = goal->form;
	ListCell *cell;
	foreach (cell, conditions) {
		RestrictInfo *condition = lfirst_node(RestrictInfo, cell);
		DistanceRange range;
		if (!match_usable_range(root, order.index, condition->clause, &range) ||
			range.form.by_cosine != order.by_cosine)
			continue;
		const bool same = is_same_query(range.form.query, order.query);
		if (!same && IsA(range.form.query, Const) && IsA(order.query, Const))
			continue;
		goal->ranged = true;
		goal->range = range;
		goal->condition = condition;
		goal->two_queries = !same;
		if (same)
			return;
	}
}

bool match_order(PlannerInfo *root, IndexOptInfo *index, SearchGoal *goal, const RelOptInfo *join)
{
	if (root->query_pathkeys == NIL)
		return false;
	const auto *key = static_cast<const PathKey *>(linitial(root->query_pathkeys));
	if (key->pk_eclass->ec_has_volatile)
		return false;
	goal->nulls_first = key->pk_nulls_first;
	goal->nan_first = !pg::sorts_ascending(key);
	goal->ordered = pg::find_class_member(key->pk_eclass, join != nullptr ? join : index->rel, [&](Expr *expression) {
		return match_distance_form(root, index, expression, &goal->form) &&
			   (goal->form.scale > 0) == pg::sorts_ascending(key);
	});
	if (goal->ordered && !goal->form.examples)
		add_range_of_order(root, goal, index->rel->baserestrictinfo);
	return goal->ordered;
}

bool match_range(PlannerInfo *root, IndexOptInfo *index, RestrictInfo *condition, SearchGoal *goal)
{
	/* Multivectors are searched only for the nearest rows. */
	goal->ranged = !is_max_sim(index) && match_usable_range(root, index, condition->clause, &goal->range);
	goal->form = goal->range.form;
	goal->condition = condition;
	return goal->ranged;
}

void add_overlap(PlannerInfo *root, SearchGoal *goal, const List *joined)
{
	ListCell *cell;
	foreach (cell, list_concat_copy(goal->form.index->rel->baserestrictinfo, joined)) {
		RestrictInfo *condition = lfirst_node(RestrictInfo, cell);
		Expr *operand = match_overlap(root, goal->form.index, condition->clause);
		if (operand != nullptr && (goal->overlap == nullptr || is_same_query(operand, goal->form.query))) {
			goal->overlap = condition;
			goal->overlap_operand = operand;
		}
	}
}

double rows_of_goal(const PlannerInfo *root, const SearchGoal &goal)
{
	return has_own_limit(root, goal) ? rows_wanted(root) : 0;
}

List *limit_of_goal(PlannerInfo *root, const SearchGoal &goal)
{
	return has_own_limit(root, goal) ? late_limit(root) : NIL;
}

} /* namespace vecext::search */
