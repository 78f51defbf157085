/*
 * distance_forms.cpp: see distance_forms.h.
 */
#include <cmath>
#include <cstdlib>
#include <string_view>

#include "search/plan/distance_forms.h"

extern "C" {
#include "catalog/pg_namespace.h"
#include "catalog/pg_operator.h"
#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

PGDLLEXPORT Datum vecext_vector_cosine_distance(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_halfvec_cosine_distance(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_sparsevec_overlaps(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_text_overlaps(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_text_array_overlaps(PG_FUNCTION_ARGS);
}

#include "search/plan/query_level.h"
#include "hnsw/access_method.h"
#include "hnsw/search/sources.h"
#include "inverted/access_method.h"
#include "inverted/pages/options.h"

namespace vecext::search {

namespace {

/* Whether an expression has one value for all rows of `rel`. */
bool is_same_for_rows(PlannerInfo *root, const RelOptInfo *rel, Expr *expression)
{
	auto *node = reinterpret_cast<Node *>(expression);
	return !bms_is_member(static_cast<int>(rel->relid), pull_varnos(root, node)) && !is_volatile(root, expression);
}

/* The two sides of a binary operator. */
bool take_apart(const Expr *expression, const OpExpr **op, Expr **left, Expr **right)
{
	if (!IsA(expression, OpExpr))
		return false;
	*op = reinterpret_cast<const OpExpr *>(expression);
	if (list_length((*op)->args) != 2)
		return false;
	*left = static_cast<Expr *>(linitial((*op)->args));
	*right = static_cast<Expr *>(lsecond((*op)->args));
	return true;
}

bool is_cosine_of_normalized(const IndexOptInfo *info, Oid operator_id)
{
	const Oid function_id = get_opcode(operator_id);
	if (!OidIsValid(function_id)) /* a commutator may be a shell */
		return false;
	FmgrInfo function;
	fmgr_info(function_id, &function);
	if (function.fn_addr != vecext_vector_cosine_distance && function.fn_addr != vecext_halfvec_cosine_distance)
		return false;
	Relation index = index_open(info->indexoid, NoLock); /* the planner holds a lock */
	const bool serves = index->rd_indam->ambuild == hnsw::hnsw_build
							? hnsw::serves_cosine(index)
							: index->rd_indam->ambuild == inverted::inverted_build && inverted::serves_cosine(index);
	index_close(index, NoLock);
	return serves;
}

bool match_distance(PlannerInfo *root, IndexOptInfo *index, Expr *expression, DistanceForm *form)
{
	const OpExpr *op;
	Expr *column, *query;
	if (!take_apart(expression, &op, &column, &query))
		return false;
	Oid operator_id = op->opno;
	if (!match_index_to_operand(reinterpret_cast<Node *>(column), 0, index)) {
		std::swap(column, query);
		operator_id = get_commutator(operator_id);
	}
	if (!OidIsValid(operator_id) || !match_index_to_operand(reinterpret_cast<Node *>(column), 0, index) ||
		!is_same_for_rows(root, index->rel, query))
		return false;
	const bool is_own = OidIsValid(get_op_opfamily_sortfamily(operator_id, index->opfamily[0]));
	if (!is_own && !is_cosine_of_normalized(index, operator_id))
		return false;
	const bool examples = hnsw::orders_by_examples(operator_id, index->opfamily[0]);
	*form = {
		.index = index,
		.distance = expression,
		.query = query,
		.ordering = operator_id,
		.examples = examples,
		.by_cosine = !is_own,
		.scale = 1,
		.offset = 0,
		.steps = 0,
	};
	return true;
}

bool is_number(const Expr *expression, double *number)
{
	if (!IsA(expression, Const))
		return false;
	const auto *constant = reinterpret_cast<const Const *>(expression);
	if ((constant->consttype != FLOAT8OID && constant->consttype != NUMERICOID) || constant->constisnull)
		return false;
	/* A cast of numeric could fail. */
	*number = constant->consttype == FLOAT8OID
				  ? DatumGetFloat8(constant->constvalue)
				  : std::strtod(OidOutputFunctionCall(F_NUMERIC_OUT, constant->constvalue), nullptr);
	return std::isfinite(*number);
}

/* f(x) = scale * x + offset: one step of arithmetic, and the x it is applied to. */
struct Step {
	double scale, offset;
	Expr *operand;
};

bool match_arithmetic(const Expr *expression, Step *step)
{
	if (const auto *minus = reinterpret_cast<const OpExpr *>(expression);
		IsA(minus, OpExpr) && minus->opfuncid == F_FLOAT8UM) {
		*step = {-1, 0, static_cast<Expr *>(linitial(minus->args))};
		return true;
	}
	const OpExpr *op;
	Expr *left, *right;
	double number;
	if (!take_apart(expression, &op, &left, &right))
		return false;
	const bool number_first = is_number(left, &number);
	if (!number_first && !is_number(right, &number))
		return false;
	Expr *operand = number_first ? right : left;
	switch (op->opfuncid) {
	case F_FLOAT8PL:
	case F_NUMERIC_ADD:
		*step = {1, number, operand};
		return true;
	case F_FLOAT8MI:
	case F_NUMERIC_SUB:
		*step = number_first ? Step{-1, number, operand} : Step{1, -number, operand};
		return true;
	case F_FLOAT8MUL:
	case F_NUMERIC_MUL:
		*step = {number, 0, operand};
		return true;
	case F_FLOAT8DIV:
		*step = {1 / number, 0, operand};
		return !number_first;
	default:
		return false;
	}
}

bool only_rounds(const FuncExpr *call)
{
	const Oid id = call->funcid;
	return id == F_FLOAT4_FLOAT8 || id == F_FLOAT8_FLOAT4 || id == F_NUMERIC_FLOAT8 || id == F_FLOAT8_NUMERIC ||
		   id == F_ROUND_FLOAT8 || id == F_ROUND_NUMERIC || id == F_FLOOR_FLOAT8 || id == F_CEIL_FLOAT8 ||
		   ((id == F_ROUND_NUMERIC_INT4 || id == F_TRUNC_NUMERIC_INT4) && IsA(lsecond(call->args), Const));
}

/* Inner products, scores by examples and those of multivectors can be negative. */
bool is_never_negative(Expr *distance)
{
	const std::string_view name =
		IsA(distance, OpExpr) ? get_func_name(get_opcode(castNode(OpExpr, distance)->opno)) : "";
	return name.ends_with("_distance") && !name.starts_with("multivec");
}

} /* namespace */

bool match_distance_form(PlannerInfo *root, IndexOptInfo *index, Expr *expression, DistanceForm *form)
{
	double scale = 1, offset = 0;
	int steps = 0;
	Step step;
	while (match_arithmetic(expression, &step)) {
		offset += scale * step.offset;
		scale *= step.scale;
		expression = step.operand;
		steps++;
	}
	if (!std::isnormal(scale) || !std::isfinite(offset) || !match_distance(root, index, expression, form))
		return false;
	form->scale = scale;
	form->offset = offset;
	form->steps = steps;
	return true;
}

Trend trend_of(Expr *score)
{
	check_stack_depth();
	if (Step step; match_arithmetic(score, &step) && std::isnormal(step.scale)) {
		const Trend inner = trend_of(step.operand);
		return {inner.source, step.scale > 0 ? inner.direction : -inner.direction, inner.is_linear,
				step.scale > 0 && step.offset >= 0 ? inner.least * step.scale + step.offset : -HUGE_VAL};
	}
	if (IsA(score, FuncExpr) && only_rounds(castNode(FuncExpr, score))) {
		const Trend inner = trend_of(static_cast<Expr *>(linitial(castNode(FuncExpr, score)->args)));
		return {inner.source, inner.direction, false, -HUGE_VAL};
	}
	const OpExpr *op;
	Expr *left, *right;
	double number;
	if (take_apart(score, &op, &left, &right) && op->opfuncid == F_FLOAT8DIV && is_number(left, &number) && number > 0)
		if (const Trend inner = trend_of(right); inner.least > 0 && is_never_negative(inner.source))
			return {inner.source, -inner.direction, false, 0};
	return {score, 1, true, 0};
}

Expr *negative(Expr *expression)
{
	const Oid op =
		GetSysCacheOid4(OPERNAMENSP, Anum_pg_operator_oid, CStringGetDatum("-"), ObjectIdGetDatum(InvalidOid),
						ObjectIdGetDatum(FLOAT8OID), ObjectIdGetDatum(PG_CATALOG_NAMESPACE));
	Expr *result = make_opclause(op, FLOAT8OID, false, expression, nullptr, InvalidOid, InvalidOid);
	set_opfuncid(reinterpret_cast<OpExpr *>(result));
	return result;
}

int direction_of_comparison(Oid function)
{
	return (function == F_FLOAT8LT || function == F_FLOAT8LE) - (function == F_FLOAT8GT || function == F_FLOAT8GE);
}

bool match_distance_range(PlannerInfo *root, IndexOptInfo *index, Expr *condition, DistanceRange *range)
{
	const OpExpr *op;
	Expr *left, *right;
	if (!take_apart(condition, &op, &left, &right))
		return false;
	int direction = direction_of_comparison(op->opfuncid);
	if (direction == 0)
		return false;
	if (!match_distance_form(root, index, left, &range->form)) {
		std::swap(left, right);
		direction = -direction;
		if (!match_distance_form(root, index, left, &range->form))
			return false;
	}
	range->bound = right;
	range->strict = op->opfuncid == F_FLOAT8LT || op->opfuncid == F_FLOAT8GT;
	return !range->form.examples && direction * range->form.scale > 0 && is_same_for_rows(root, index->rel, right);
}

Expr *match_overlap(PlannerInfo *root, IndexOptInfo *index, Expr *condition)
{
	const OpExpr *op;
	Expr *column, *operand;
	if (!take_apart(condition, &op, &column, &operand))
		return nullptr;
	if (!match_index_to_operand(reinterpret_cast<Node *>(column), 0, index))
		std::swap(column, operand);
	if (!match_index_to_operand(reinterpret_cast<Node *>(column), 0, index) ||
		!is_same_for_rows(root, index->rel, operand))
		return nullptr;
	return is_overlap_operator(op->opno) ? operand : nullptr;
}

bool is_overlap_operator(Oid operator_id)
{
	FmgrInfo function;
	fmgr_info(get_opcode(operator_id), &function);
	return function.fn_addr == vecext_sparsevec_overlaps || function.fn_addr == vecext_text_overlaps ||
		   function.fn_addr == vecext_text_array_overlaps;
}

} /* namespace vecext::search */
