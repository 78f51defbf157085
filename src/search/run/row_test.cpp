/*
 * row_test.cpp: see row_test.h. The condition reads its operand as a domain's check reads VALUE.
 */
#include <optional>

#include "search/run/row_test.h"

extern "C" {
#include "executor/executor.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "utils/datum.h"
#include "utils/lsyscache.h"
}

#include "candidates/source.h"
#include "search/run/list_filter.h"

namespace vecext::search {

namespace {

/* AND, OR or a term. No NOT is above it, so NULL counts as false. */
struct RowTest {
	ExprState state; /* first */
	List *branches;  /* of ExprStates */
	bool is_or;
	ExprState *term;
	ExprState *operand;
	NullableDatum value;
	const uint64 *rescans;
	std::optional<uint64> computed_at; /* a value of *rescans */
};

/* It is the same for all rows of a scan. */
bool is_stable_operand(Node *operand)
{
	return !IsA(operand, Const) && !IsA(operand, Param) && !contain_var_clause(operand) && !contain_subplans(operand) &&
		   !contain_volatile_functions(operand) && bms_is_empty(pull_paramids(reinterpret_cast<Expr *>(operand)));
}

ListCell *stable_operand_of(void *term)
{
	ListCell *cell = nullptr;
	foreach (cell, IsA(term, OpExpr) ? castNode(OpExpr, term)->args : NIL)
		if (is_stable_operand(static_cast<Node *>(lfirst(cell))))
			return cell;
	return nullptr;
}

bool has_stable_operand(const List *conditions)
{
	check_stack_depth();
	ListCell *cell = nullptr;
	foreach (cell, conditions)
		if (stable_operand_of(lfirst(cell)) != nullptr || has_stable_operand(branches_of(lfirst(cell))))
			return true;
	return false;
}

void compute_operand(RowTest &test, ExprContext *context)
{
	int16 length = 0;
	bool is_by_value = false;
	get_typlenbyval(exprType(reinterpret_cast<Node *>(test.operand->expr)), &length, &is_by_value);
	bool is_null = false;
	const Datum value = ExecEvalExpr(test.operand, context, &is_null);
	if (!is_by_value && test.value.value != 0)
		pfree(DatumGetPointer(test.value.value));
	MemoryContext caller = MemoryContextSwitchTo(context->ecxt_per_query_memory);
	test.value = {is_null ? 0 : datumCopy(value, is_by_value, length), is_null};
	MemoryContextSwitchTo(caller);
	test.computed_at = *test.rescans;
}

Datum run_term(ExprState *state, ExprContext *context, bool *is_null)
{
	auto &test = *reinterpret_cast<RowTest *>(state);
	if (test.computed_at != *test.rescans)
		compute_operand(test, context);
	context->domainValue_datum = test.value.value;
	context->domainValue_isNull = test.value.isnull;
	return ExecEvalExpr(test.term, context, is_null);
}

Datum run_branches(ExprState *state, ExprContext *context, bool *is_null)
{
	check_stack_depth();
	const auto &test = *reinterpret_cast<RowTest *>(state);
	ListCell *cell = nullptr;
	foreach (cell, test.branches)
		if (DatumGetBool(ExecEvalExpr(static_cast<ExprState *>(lfirst(cell)), context, is_null)) == test.is_or)
			return BoolGetDatum(test.is_or);
	return BoolGetDatum(!test.is_or);
}

RowTest *create_test(ExprStateEvalFunc run)
{
	auto *test = candidates::create<RowTest>();
	test->state.type = T_ExprState;
	test->state.flags = EEO_FLAG_IS_QUAL;
	test->state.evalfunc = run;
	return test;
}

ExprState *init_term(OpExpr *given, PlanState *scan, const uint64 *rescans)
{
	auto *term = candidates::create<OpExpr>(*given);
	term->args = list_copy(term->args);
	ListCell *place = stable_operand_of(term);
	auto *operand = static_cast<Node *>(lfirst(place));
	CoerceToDomainValue *value = makeNode(CoerceToDomainValue);
	value->typeId = exprType(operand);
	value->typeMod = exprTypmod(operand);
	value->collation = exprCollation(operand);
	lfirst(place) = value;
	RowTest *test = create_test(run_term);
	test->operand = ExecInitExpr(reinterpret_cast<Expr *>(operand), scan);
	test->rescans = rescans;
	test->term = ExecInitQual(list_make1(term), scan);
	return &test->state;
}

ExprState *init_branches(const List *conditions, bool is_or, PlanState *scan, const uint64 *rescans)
{
	RowTest *test = create_test(run_branches);
	test->is_or = is_or;
	ListCell *cell = nullptr;
	foreach (cell, conditions)
		test->branches = lappend(test->branches, init_row_test(list_make1(lfirst(cell)), scan, rescans));
	return &test->state;
}

} /* namespace */

ExprState *init_row_test(List *conditions, PlanState *scan, const uint64 *rescans)
{
	if (!has_stable_operand(conditions))
		return ExecInitQual(conditions, scan);
	if (list_length(conditions) > 1)
		return init_branches(conditions, false, scan, rescans);
	void *condition = linitial(conditions);
	return IsA(condition, OpExpr) ? init_term(castNode(OpExpr, condition), scan, rescans)
								  : init_branches(branches_of(condition), is_orclause(condition), scan, rescans);
}

} /* namespace vecext::search */
