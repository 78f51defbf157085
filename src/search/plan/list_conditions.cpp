/*
 * list_conditions.cpp: see list_conditions.h.
 */
#include <algorithm>

#include "search/plan/list_conditions.h"

extern "C" {
#include "nodes/makefuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "optimizer/restrictinfo.h"
#include "utils/array.h"
#include "utils/lsyscache.h"
#include "utils/selfuncs.h"
}

#include "candidates/source.h"
#include "search/plan/condition_order.h"
#include "search/run/key_list.h"
#include "search/run/list_filter.h"

namespace vecext::search {

namespace {

/* ---- what is a list ---- */

/* EXISTS has two alternatives: a lookup for each row, and then the hashed list. */
SubPlan *hashed_subplan(Node *term)
{
	if (IsA(term, AlternativeSubPlan))
		term = static_cast<Node *>(llast(castNode(AlternativeSubPlan, term)->subplans));
	return IsA(term, SubPlan) && castNode(SubPlan, term)->useHashTable ? castNode(SubPlan, term) : nullptr;
}

bool is_list_term(Node *term)
{
	if (IsA(term, ScalarArrayOpExpr))
		return has_open_array(castNode(ScalarArrayOpExpr, term));
	const SubPlan *subplan = hashed_subplan(term);
	if (subplan == nullptr || list_length(subplan->paramIds) != 1 || !IsA(subplan->testexpr, OpExpr))
		return false;
	const auto *test = castNode(OpExpr, subplan->testexpr);
	Expr *key = without_relabeling(get_rightop(test));
	return IsA(key, Param) && castNode(Param, key)->paramkind == PARAM_EXEC &&
		   castNode(Param, key)->paramid == linitial_int(subplan->paramIds) &&
		   OidIsValid(get_array_type(exprType(get_rightop(test)))) &&
		   can_hash(test->opno, test->inputcollid, get_leftop(test));
}

bool has_list_term(void *condition)
{
	check_stack_depth();
	ListCell *cell;
	foreach (cell, branches_of(condition))
		if (has_list_term(lfirst(cell)))
			return true;
	return is_list_term(static_cast<Node *>(condition));
}

List *branches_with_columns(const Expr *disjunction)
{
	List *kept = NIL;
	ListCell *cell;
	foreach (cell, branches_of(disjunction))
		if (contain_var_clause(static_cast<Node *>(lfirst(cell))))
			kept = lappend(kept, lfirst(cell));
	return kept;
}

bool has_fixed_branch(const Expr *clause)
{
	const int with_columns = is_orclause(clause) ? list_length(branches_with_columns(clause)) : 0;
	return with_columns > 0 && with_columns < list_length(branches_of(clause));
}

/* ---- the rewritten condition ---- */

/* PostgreSQL drops the plan of an alternative that no AlternativeSubPlan has chosen. Another partition's scan may
 * choose the other one. */
Expr *only_alternative(SubPlan *subplan)
{
	AlternativeSubPlan *choice = makeNode(AlternativeSubPlan);
	choice->subplans = list_make1(subplan);
	return &choice->xpr;
}

ScalarArrayOpExpr *as_array_term(Node *term)
{
	if (IsA(term, ScalarArrayOpExpr))
		return castNode(ScalarArrayOpExpr, term);
	auto *keys = static_cast<SubPlan *>(copyObjectImpl(hashed_subplan(term)));
	const auto *test = castNode(OpExpr, keys->testexpr);
	keys->subLinkType = ARRAY_SUBLINK;
	keys->testexpr = nullptr;
	keys->paramIds = NIL;
	keys->useHashTable = false;
	keys->firstColType = exprType(get_rightop(test));
	keys->startup_cost = keys->per_call_cost = 0; /* they are fetched with or without a bitmap */
	ScalarArrayOpExpr *any = makeNode(ScalarArrayOpExpr);
	any->opno = test->opno;
	any->opfuncid = get_opcode(test->opno);
	any->useOr = true;
	any->inputcollid = test->inputcollid;
	any->args = list_make2(get_leftop(test), IsA(term, SubPlan) ? &keys->xpr : only_alternative(keys));
	any->location = -1;
	return any;
}

/* Null unless a row can be looked up by a few descents of an index, or for a small part of the list's cost. */
Expr *cheap_lookup(const PlannerInfo *root, Node *term)
{
	constexpr double kMostPages = 6, kLookupsPerList = 100;
	if (!IsA(term, AlternativeSubPlan))
		return nullptr;
	SubPlan *lookup = linitial_node(SubPlan, castNode(AlternativeSubPlan, term)->subplans);
	const Cost of_list = planner_subplan_get_plan(root, hashed_subplan(term))->total_cost;
	const Plan *plan = planner_subplan_get_plan(root, lookup);
	const bool ends_at_first_entry = (IsA(plan, IndexScan) || IsA(plan, IndexOnlyScan)) && plan->qual == NIL;
	const Cost cost = plan->total_cost / (ends_at_first_entry ? plan->plan_rows : 1);
	const Cost most = std::max(kMostPages * random_page_cost, of_list / kLookupsPerList);
	return cost < std::min(of_list, most) ? only_alternative(lookup) : nullptr;
}

/* A stable function gives its keys to the planner already, and their statistics are better than the average. */
TermPlan plan_list_term(PlannerInfo *root, int relid, const ScalarArrayOpExpr *any)
{
	auto *operand = static_cast<Node *>(linitial(any->args));
	Node *array = estimate_expression_value(root, static_cast<Node *>(lsecond(any->args)));
	ScalarArrayOpExpr known = *any;
	known.args = list_make2(operand, array);
	const double share = scalararraysel(root, &known, false, relid, JOIN_INNER, nullptr);
	if (IsA(array, Const) && share > 0) {
		const ArrayType *keys = DatumGetArrayTypeP(castNode(Const, array)->constvalue);
		return {TermPlan::Kind::kList, share, share / ArrayGetNItems(ARR_NDIM(keys), ARR_DIMS(keys))};
	}
	VariableStatData column;
	examine_variable(root, operand, relid, &column);
	const double key_share = var_eq_non_const(&column, any->opno, any->inputcollid, array, true, false);
	ReleaseVariableStats(column);
	return {TermPlan::Kind::kList, share, key_share};
}

TermPlan plan_other_term(PlannerInfo *root, int relid, Node *term)
{
	if (!contain_var_clause(term))
		return {TermPlan::Kind::kFixed, 0, 0};
	return {TermPlan::Kind::kOnRow, clause_selectivity(root, term, relid, JOIN_INNER, nullptr), 0};
}

/* Adds the encoded term to *terms. */
Expr *with_array(PlannerInfo *root, int relid, Node *term, List **terms)
{
	if (!is_list_term(term)) {
		*terms = lappend(*terms, encode_term(plan_other_term(root, relid, term)));
		return reinterpret_cast<Expr *>(term);
	}
	ScalarArrayOpExpr *any = as_array_term(term);
	*terms = lappend(*terms, encode_term(plan_list_term(root, relid, any), cheap_lookup(root, term)));
	return &any->xpr;
}

/* From left to right. */
template <class Change> Expr *change_terms(void *condition, const Change &change)
{
	check_stack_depth();
	List *branches = NIL;
	ListCell *cell;
	foreach (cell, branches_of(condition))
		branches = lappend(branches, change_terms(lfirst(cell), change));
	return branches != NIL ? makeBoolExpr(castNode(BoolExpr, condition)->boolop, branches, -1)
						   : change(static_cast<Node *>(condition));
}

/* As `owner = me` implies `owner = me OR key IN (...)`. No row needs the list then. */
bool is_implied_without_lists(const RelOptInfo *rel, const RestrictInfo *given)
{
	List *others = NIL;
	ListCell *cell;
	foreach (cell, rel->baserestrictinfo)
		if (!has_list_term(lfirst_node(RestrictInfo, cell)->clause))
			others = lappend(others, lfirst(cell));
	return predicate_implied_by(list_make1(given->clause), others, false);
}

/* ---- for indexes ---- */

Expr *without_fixed_branches(Expr *clause)
{
	if (!has_fixed_branch(clause))
		return clause;
	List *kept = branches_with_columns(clause);
	return list_length(kept) == 1 ? static_cast<Expr *>(linitial(kept)) : make_orclause(kept);
}

/* PostgreSQL takes every subplan to be leaky, but one that gets no column has nothing to leak. */
Node *without_fixed_subplans(Node *node, void *context)
{
	if (node != nullptr && (IsA(node, SubPlan) || IsA(node, AlternativeSubPlan)) && !contain_var_clause(node))
		return reinterpret_cast<Node *>(makeNullConst(exprType(node), -1, InvalidOid));
	return pg::change_expression(node, without_fixed_subplans, context);
}

bool may_come_first(const RelOptInfo *rel, const RestrictInfo *given, Expr *clause)
{
	return given->security_level <= rel->baserestrict_min_security ||
		   !contain_leaked_vars(without_fixed_subplans(reinterpret_cast<Node *>(clause), nullptr));
}

} /* namespace */

List *list_conditions(PlannerInfo *root, const RelOptInfo *rel)
{
	List *conditions = NIL;
	ListCell *cell;
	foreach (cell, rel->baserestrictinfo) {
		RestrictInfo *given = lfirst_node(RestrictInfo, cell);
		const bool counts =
			has_list_term(given->clause) ? !is_implied_without_lists(rel, given) : has_fixed_branch(given->clause);
		if (!counts || list_member_ptr(volatile_conditions(root, rel->baserestrictinfo), given))
			continue;
		List *terms = NIL;
		Expr *clause = change_terms(
			given->clause, [&](Node *term) { return with_array(root, static_cast<int>(rel->relid), term, &terms); });
		conditions = lappend(conditions, candidates::create<ListCondition>(ListCondition{given, clause, terms}));
	}
	return conditions;
}

ListCondition *implied_list_condition(PlannerInfo *root, const RelOptInfo *rel, RestrictInfo *implied)
{
	auto *subplan = reinterpret_cast<Node *>(implied->clause);
	if (!is_list_term(subplan))
		return nullptr;
	ScalarArrayOpExpr *any = as_array_term(subplan);
	Expr *lookup = cheap_lookup(root, subplan);
	lookup = lookup != nullptr ? lookup : reinterpret_cast<Expr *>(makeBoolConst(true, false));
	List *const terms = list_make1(encode_term(plan_list_term(root, static_cast<int>(rel->relid), any), lookup));
	return candidates::create<ListCondition>(ListCondition{implied, &any->xpr, terms});
}

const ListCondition *find_list_condition(const List *conditions, const RestrictInfo *given)
{
	ListCell *cell;
	foreach (cell, conditions)
		if (const auto *condition = static_cast<const ListCondition *>(lfirst(cell)); condition->given == given)
			return condition;
	return nullptr;
}

List *without_lists(const List *conditions, const List *given)
{
	List *others = NIL;
	ListCell *cell;
	foreach (cell, given)
		if (find_list_condition(conditions, lfirst_node(RestrictInfo, cell)) == nullptr)
			others = lappend(others, lfirst(cell));
	return others;
}

Expr *with_lookups(const PlannerInfo *root, Expr *condition)
{
	return change_terms(condition, [&](Node *term) {
		Expr *lookup = cheap_lookup(root, term);
		return lookup != nullptr ? lookup : reinterpret_cast<Expr *>(term);
	});
}

bool has_bypass(const ListCondition &condition)
{
	return has_fixed_branch(condition.clause);
}

List *index_conditions(PlannerInfo *root, const RelOptInfo *rel, const ListCondition &condition)
{
	Expr *clause = without_fixed_branches(condition.clause);
	if (equal(clause, condition.given->clause) || !may_come_first(rel, condition.given, clause))
		return NIL;
	List *added = NIL;
	ListCell *part;
	foreach (part, make_ands_implicit(clause))
		added = lappend(added, make_simple_restrictinfo(root, static_cast<Expr *>(lfirst(part))));
	return added;
}

} /* namespace vecext::search */
