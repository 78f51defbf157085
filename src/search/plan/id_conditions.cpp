/*
 * id_conditions.cpp: see id_conditions.h.
 *
 * point_id_key() is declared for `internal`, so that no statement can store a key that is no id.
 */
#include <utility>

#include "search/plan/id_conditions.h"

extern "C" {
#include "access/transam.h"
#include "catalog/pg_namespace.h"
#include "catalog/pg_operator.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "nodes/supportnodes.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "optimizer/restrictinfo.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

PGDLLEXPORT Datum vecext_point_id_eq(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_point_id_eq_other(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_point_id_ne_other(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_point_id_key_int8(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_uuid_to_point_id(PG_FUNCTION_ARGS);
}

namespace vecext::search {

namespace {

/* Null for a function of PostgreSQL. */
PGFunction code_of(Oid function)
{
	if (function < FirstNormalObjectId)
		return nullptr;
	FmgrInfo found;
	fmgr_info(function, &found);
	return found.fn_addr;
}

Oid operand_type(const void *expression)
{
	return exprType(static_cast<const Node *>(expression));
}

Oid operator_in(Oid schema, const char *name, Oid left, Oid right)
{
	return GetSysCacheOid4(OPERNAMENSP, Anum_pg_operator_oid, CStringGetDatum(name), ObjectIdGetDatum(left),
						   ObjectIdGetDatum(right), ObjectIdGetDatum(schema));
}

/* `sibling` is another function of the extension. */
Expr *call_of(Oid sibling, const char *name, Oid declared, void *argument)
{
	const Oid function =
		GetSysCacheOid3(PROCNAMEARGSNSP, Anum_pg_proc_oid, CStringGetDatum(name),
						PointerGetDatum(buildoidvector(&declared, 1)), ObjectIdGetDatum(get_func_namespace(sibling)));
	return &makeFuncExpr(function, get_func_rettype(function), list_make1(argument), InvalidOid, InvalidOid,
						 COERCE_EXPLICIT_CAST)
				->xpr;
}

Expr *key_of(Oid sibling, void *other)
{
	return operand_type(other) == UUIDOID ? call_of(sibling, "uuid_to_point_id", UUIDOID, other)
										  : call_of(sibling, "point_id_key", INTERNALOID, other);
}

/* The operator between two ids that stands for a comparison with another type. */
Oid operator_of_ids(Oid comparison, Oid id_type)
{
	return operator_in(get_func_namespace(comparison), code_of(comparison) == vecext_point_id_eq_other ? "=" : "<>",
					   id_type, id_type);
}

Expr *simplified(PlannerInfo *root, void *expression)
{
	return reinterpret_cast<Expr *>(eval_const_expressions(root, static_cast<Node *>(expression)));
}

/* The sides keep their places, which a hashed NOT IN relies on. */
Expr *compare_with_key(PlannerInfo *root, const FuncExpr *call)
{
	Expr *sides[] = {static_cast<Expr *>(linitial(call->args)), static_cast<Expr *>(lsecond(call->args))};
	const int other = operand_type(sides[0]) < FirstNormalObjectId ? 0 : 1;
	sides[other] = key_of(call->funcid, sides[other]);
	return simplified(root, make_opclause(operator_of_ids(call->funcid, operand_type(sides[other])), BOOLOID, false,
										  sides[0], sides[1], InvalidOid, InvalidOid));
}

Expr *id_list(PlannerInfo *root, Oid op, bool is_any, void *id, void *ids)
{
	ScalarArrayOpExpr *list = makeNode(ScalarArrayOpExpr);
	list->opno = op;
	list->opfuncid = get_opcode(op);
	list->useOr = is_any;
	list->args = list_make2(id, simplified(root, ids));
	list->location = -1;
	convert_saop_to_hashed_saop(reinterpret_cast<Node *>(list));
	return &list->xpr;
}

Expr *list_of_keys(PlannerInfo *root, ScalarArrayOpExpr *given)
{
	const Oid comparison = get_opcode(given->opno), id_type = operand_type(linitial(given->args));
	if (id_type < FirstNormalObjectId ||
		(code_of(comparison) != vecext_point_id_eq_other && code_of(comparison) != vecext_point_id_ne_other))
		return &given->xpr;
	CaseTestExpr *element = makeNode(CaseTestExpr);
	element->typeId = get_base_element_type(operand_type(lsecond(given->args)));
	element->typeMod = -1;
	ArrayCoerceExpr *keys = makeNode(ArrayCoerceExpr);
	keys->arg = static_cast<Expr *>(lsecond(given->args));
	keys->elemexpr = key_of(comparison, element);
	keys->resulttype = get_array_type(id_type);
	keys->resulttypmod = keys->location = -1;
	keys->coerceformat = COERCE_EXPLICIT_CAST;
	return id_list(root, operator_of_ids(comparison, id_type), given->useOr, linitial(given->args), keys);
}

Expr *list_of_alternatives(PlannerInfo *root, BoolExpr *given)
{
	const auto *first = static_cast<const OpExpr *>(linitial(given->args));
	if (!IsA(first, OpExpr) || code_of(get_opcode(first->opno)) != vecext_point_id_eq ||
		!IsA(linitial(first->args), Var))
		return &given->xpr;
	ArrayExpr *ids = makeNode(ArrayExpr);
	ids->element_typeid = operand_type(linitial(first->args));
	ids->array_typeid = get_array_type(ids->element_typeid);
	ids->location = -1;
	ListCell *cell;
	foreach (cell, given->args) {
		const auto *each = static_cast<const OpExpr *>(lfirst(cell));
		if (!IsA(each, OpExpr) || each->opno != first->opno || !equal(linitial(each->args), linitial(first->args)))
			return &given->xpr;
		ids->elements = lappend(ids->elements, lsecond(each->args));
	}
	return id_list(root, first->opno, true, linitial(first->args), ids);
}

/* The relation's column if the expression is its key, or else null. */
Var *keyed_column(const RelOptInfo *rel, const void *expression)
{
	const auto *call = static_cast<const FuncExpr *>(expression);
	if (!IsA(call, FuncExpr) || !makes_id_key(call->funcid))
		return nullptr;
	const auto *cast = static_cast<const FuncExpr *>(linitial(call->args));
	const bool widens = IsA(cast, FuncExpr) && (cast->funcid == F_INT8_INT4 || cast->funcid == F_INT8_INT2);
	auto *column = static_cast<Var *>(linitial(widens ? cast->args : call->args));
	return IsA(column, Var) && column->varno == static_cast<int>(rel->relid) ? column : nullptr;
}

/* `column = number(id)` for `key(column) = id`, or null. The number of another kind of id is NULL. */
RestrictInfo *turned_around(const RelOptInfo *rel, RestrictInfo *join)
{
	const auto *equality = reinterpret_cast<const OpExpr *>(join->clause);
	if (!IsA(equality, OpExpr) || code_of(get_opcode(equality->opno)) != vecext_point_id_eq)
		return nullptr;
	const int own = keyed_column(rel, linitial(equality->args)) ? 0 : 1;
	Var *column = keyed_column(rel, list_nth(equality->args, own));
	if (!column)
		return nullptr;
	void *id = list_nth(equality->args, 1 - own);
	Expr *value = call_of(get_opcode(equality->opno), column->vartype == UUIDOID ? "point_uuid" : "point_number",
						  operand_type(id), id);
	castNode(FuncExpr, value)->funcformat = COERCE_EXPLICIT_CALL;
	RestrictInfo *turned = makeNode(RestrictInfo);
	*turned = *join;
	turned->clause = make_opclause(operator_in(PG_CATALOG_NAMESPACE, "=", column->vartype, operand_type(value)),
								   BOOLOID, false, &column->xpr, value, InvalidOid, InvalidOid);
	if (own == 1)
		std::swap(turned->left_relids, turned->right_relids);
	turned->parent_ec = nullptr;
	return turned;
}

} /* namespace */

bool makes_id_key(Oid function)
{
	return code_of(function) == vecext_point_id_key_int8 || code_of(function) == vecext_uuid_to_point_id;
}

Expr *as_id_list(PlannerInfo *root, Expr *condition)
{
	if (IsA(condition, ScalarArrayOpExpr))
		return list_of_keys(root, castNode(ScalarArrayOpExpr, condition));
	return is_orclause(condition) ? list_of_alternatives(root, castNode(BoolExpr, condition)) : condition;
}

List *movable_join_conditions(PlannerInfo *root, RelOptInfo *rel, ec_matches_callback_type matches)
{
	List *conditions = rel->has_eclass_joins ? generate_implied_equalities_for_column(root, rel, matches, nullptr,
																					  rel->lateral_referencers)
											 : NIL;
	ListCell *cell;
	foreach (cell, rel->joininfo)
		if (join_clause_is_movable_to(lfirst_node(RestrictInfo, cell), rel))
			conditions = lappend(conditions, lfirst(cell));
	return conditions;
}

/* The turned conditions exist only while index paths are made. The rows are estimated before, so that no condition
 * counts twice. */
void add_id_paths(PlannerInfo *root, RelOptInfo *rel)
{
	bool has_lists = false;
	ListCell *cell;
	foreach (cell, list_concat_copy(rel->baserestrictinfo, rel->joininfo)) {
		Expr *&clause = lfirst_node(RestrictInfo, cell)->clause, *const given = clause;
		if (IsA(given, ScalarArrayOpExpr) &&
			bms_is_member(static_cast<int>(rel->relid),
						  pull_varnos(root, static_cast<Node *>(linitial(castNode(ScalarArrayOpExpr, given)->args)))))
			clause = as_id_list(root, given);
		has_lists = has_lists || clause != given;
	}
	const auto is_key = [](PlannerInfo *, RelOptInfo *own, EquivalenceClass *, EquivalenceMember *member, void *) {
		return keyed_column(own, member->em_expr) != nullptr;
	};
	List *turned = NIL, *const joins = rel->joininfo;
	foreach (cell, movable_join_conditions(root, rel, is_key))
		if (RestrictInfo *join = turned_around(rel, lfirst_node(RestrictInfo, cell))) {
			get_baserel_parampathinfo(root, rel,
									  bms_difference(bms_union(join->clause_relids, rel->lateral_relids), rel->relids));
			turned = lappend(turned, join);
		}
	if (!has_lists && !turned)
		return;
	rel->joininfo = list_concat(turned, joins);
	create_index_paths(root, rel);
	rel->joininfo = joins;
}

VECEXT_FUNCTION(vecext_point_id_support)
{
	const auto *request = reinterpret_cast<const SupportRequestSimplify *>(PG_GETARG_POINTER(0));
	PG_RETURN_POINTER(IsA(request, SupportRequestSimplify) ? compare_with_key(request->root, request->fcall) : nullptr);
}

} /* namespace vecext::search */
