/*
 * overlap_estimate.cpp: the selectivity of @@ and &&, from the dictionary of an inverted index.
 */
#include <cmath>

#include "search/plan/query_level.h"
#include "search/plan/search_goal.h"

extern "C" {
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
#include "utils/acl.h"
#include "utils/rls.h"
#include "utils/snapmgr.h"
}

#include "inverted/pages/options.h"
#include "inverted/search/cost.h"
#include "inverted/search/matching_rows.h"

namespace vecext::search {

namespace {

/* What PostgreSQL expects without an estimator, and of a tsquery that it does not know. */
constexpr double kHalfOfRows = 0.5, kUnknownWordsShare = 0.005;

/* A query with statistics reads all partitions, so it is not computed again for each of them. */
struct KnownOperands {
	MemoryContextCallback forget;
	const PlannerInfo *root;
	List *expressions, *values;
};
KnownOperands *known_operands;

KnownOperands *operands_of(const PlannerInfo *root)
{
	if (known_operands != nullptr && known_operands->root == root)
		return known_operands;
	known_operands = static_cast<KnownOperands *>(palloc0(sizeof(KnownOperands)));
	known_operands->root = root;
	known_operands->forget.arg = known_operands;
	known_operands->forget.func = [](void *dropped) {
		known_operands = dropped == known_operands ? nullptr : known_operands;
	};
	MemoryContextRegisterResetCallback(CurrentMemoryContext, &known_operands->forget);
	return known_operands;
}

/* Null if only the executor can tell. */
const Const *value_of_operand(PlannerInfo *root, Node *operand)
{
	operand = inverted::resolved_operand(root, operand);
	MemoryContext caller = MemoryContextSwitchTo(root->planner_cxt);
	KnownOperands *known = operands_of(root);
	int i = 0;
	while (i < list_length(known->expressions) && !equal(list_nth(known->expressions, i), operand))
		i++;
	if (i == list_length(known->expressions)) {
		operand = static_cast<Node *>(copyObjectImpl(operand));
		known->values = lappend(known->values, estimate_expression_value(root, operand));
		known->expressions = lappend(known->expressions, operand);
	}
	MemoryContextSwitchTo(caller);
	return IsA(list_nth(known->values, i), Const) ? list_nth_node(Const, known->values, i) : nullptr;
}

/* EXPLAIN shows the estimate, and that tells whether hidden rows have a word. */
bool may_see_estimate(PlannerInfo *root, const IndexOptInfo *info, Relation index)
{
	Index named = info->rel->relid;
	for (const AppendRelInfo *link; root->append_rel_array != nullptr &&
									(link = root->append_rel_array[named]) != nullptr &&
									planner_rt_fetch(link->parent_relid, root)->rtekind == RTE_RELATION;)
		named = link->parent_relid;
	const Oid table = planner_rt_fetch(named, root)->relid;
	const inverted::Sharing sharing = inverted::option_sharing(index);
	if (pg_class_aclcheck(table, GetUserId(), ACL_SELECT) != ACLCHECK_OK)
		return sharing == inverted::Sharing::kPublic;
	return sharing != inverted::Sharing::kOff || check_enable_rls(table, InvalidOid, true) != RLS_ENABLED;
}

/* Negative if the index cannot tell. */
double share_by_index(PlannerInfo *root, IndexOptInfo *info, Relation index, Node *operand)
{
	/* A search for the best rows answers one such condition itself, and ends early however many match. So no guess may
	 * favour a sort, and this common query is spared the estimate. */
	SearchGoal goal = {};
	if (match_order(root, info, &goal))
		add_overlap(root, &goal);
	const bool is_ranked = goal.ordered && (goal.overlap == nullptr || equal(goal.overlap_operand, operand));
	if (is_ranked && has_limit(root->parse) && bms_membership(root->all_baserels) == BMS_SINGLETON)
		return kHalfOfRows;
	const Const *value =
		ActiveSnapshotSet() && may_see_estimate(root, info, index) ? value_of_operand(root, operand) : nullptr;
	if (value == nullptr && is_ranked)
		return kHalfOfRows;
	if (value == nullptr)
		return inverted::is_text(inverted::opclass_traits(index).kind) ? kUnknownWordsShare
																	   : inverted::usual_overlap_share(index);
	if (value->constisnull)
		return 0;
	const postings::Condition *condition = inverted::overlap_condition(index, value->constvalue);
	return condition != nullptr ? inverted::matching_share(index, *condition) : -1;
}

/* An array has an entry for each element, and any of them can match. */
double entries_per_row(const IndexOptInfo *info, Relation index)
{
	const bool has_many = inverted::opclass_traits(index).kind == inverted::ValueKind::kTextArray;
	return has_many ? Max(index->rd_rel->reltuples / Max(info->rel->tuples, 1), 1) : 1;
}

/* A partial index is taken as a sample of the table, unless words decide which rows it has. */
double represented_share(PlannerInfo *root, IndexOptInfo *info)
{
	ListCell *cell;
	foreach (cell, info->indpred)
		if (match_overlap(root, info, static_cast<Expr *>(lfirst(cell))) != nullptr)
			return Min(info->tuples / Max(info->rel->tuples, 1), 1);
	return 1;
}

double share_of_column(PlannerInfo *root, Node *column, Node *operand)
{
	int relid = 0;
	if (!bms_get_singleton_member(pull_varnos(root, column), &relid) || relid >= root->simple_rel_array_size ||
		root->simple_rel_array[relid] == nullptr)
		return -1;
	ListCell *cell;
	foreach (cell, usable_indexes(root->simple_rel_array[relid], is_exact_inverted)) {
		IndexOptInfo *info = lfirst_node(IndexOptInfo, cell);
		if (!match_index_to_operand(column, 0, info) || planner_rt_fetch(relid, root)->inh)
			continue;
		Relation index = index_open(info->indexoid, NoLock); /* the planner holds a lock */
		const double share = share_by_index(root, info, index, operand), entries = entries_per_row(info, index);
		index_close(index, NoLock);
		if (share >= 0)
			return (1 - std::pow(1 - share, entries)) * represented_share(root, info);
	}
	return -1;
}

} /* namespace */

/* Estimators of restrictions and of joins both begin with the planner, the operator and its operands. */
VECEXT_FUNCTION(vecext_overlap_selectivity)
{
	auto *root = reinterpret_cast<PlannerInfo *>(PG_GETARG_POINTER(0));
	const Oid operator_id = PG_GETARG_OID(1);
	const auto *operands = reinterpret_cast<const List *>(PG_GETARG_POINTER(2));
	if (root == nullptr || list_length(operands) != 2 || !is_overlap_operator(operator_id))
		PG_RETURN_FLOAT8(kHalfOfRows);
	auto *first = static_cast<Node *>(linitial(operands)), *second = static_cast<Node *>(lsecond(operands));
	double share = share_of_column(root, first, second);
	if (share < 0)
		share = share_of_column(root, second, first);
	PG_RETURN_FLOAT8(share >= 0 ? share : kHalfOfRows);
}

} /* namespace vecext::search */
