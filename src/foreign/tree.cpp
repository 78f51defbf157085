/*
 * tree.cpp: see tree.h.
 */
#include "foreign/tree.h"

extern "C" {
#include "access/transam.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
}

namespace vecext::foreign {

namespace {

/* A user's function or operator may have a listed name too. */
bool is_builtin_or_own(Oid function)
{
	if (function < FirstGenbkiObjectId)
		return true;
	HeapTuple tuple = SearchSysCache1(PROCOID, ObjectIdGetDatum(function));
	if (!HeapTupleIsValid(tuple))
		return false;
	bool is_null;
	const Datum library = SysCacheGetAttr(PROCOID, tuple, Anum_pg_proc_probin, &is_null);
	const bool is_own = !is_null && bytes_of(library).ends_with("vecext");
	ReleaseSysCache(tuple);
	return is_own;
}

bool is_number_or_boolean(Oid type)
{
	return std::ranges::any_of(rows::kBuiltinTypes, [type](const rows::BuiltinType &listed) {
		return listed.oid == type && listed.is_cast_to;
	});
}

Oid type_of(const void *expression)
{
	return exprType(static_cast<const Node *>(expression));
}

bool is_division(const char *name)
{
	return *name == '/' || *name == '%';
}

bool has_cast_or_division(Node *node, void *)
{
	return node && (IsA(node, CoerceViaIO) ||
					(IsA(node, FuncExpr) && castNode(FuncExpr, node)->funcformat == COERCE_EXPLICIT_CAST) ||
					(IsA(node, OpExpr) && is_division(get_opname(castNode(OpExpr, node)->opno))) ||
					pg::walk_expression(node, has_cast_or_division, nullptr));
}

Expr *leaves_undecided(Expr *argument, rows::Node logic)
{
	BooleanTest *test = makeNode(BooleanTest);
	test->arg = argument;
	test->booltesttype = logic == rows::Node::kOr ? IS_NOT_TRUE : IS_NOT_FALSE;
	test->location = -1;
	return &test->xpr;
}

/* CASE WHEN guards THEN value END */
Expr *guarded_value(Expr *value, const List *guards)
{
	if (!guards || IsA(value, Const))
		return value;
	CaseWhen *when = makeNode(CaseWhen);
	when->expr = make_ands_explicit(list_copy(guards));
	when->result = value;
	CaseExpr *choice = makeNode(CaseExpr);
	choice->casetype = type_of(value);
	choice->casecollid = exprCollation(reinterpret_cast<Node *>(value));
	choice->args = list_make1(when);
	choice->defresult = &makeNullConst(choice->casetype, -1, choice->casecollid)->xpr;
	choice->location = when->location = -1;
	return &choice->xpr;
}

} /* namespace */

template <class Write> bool TreeWriter::all_or_nothing(const Write &write)
{
	const int length = out_.text->len, values = list_length(values_), guards = list_length(guards_), nodes = nodes_;
	if (write())
		return true;
	out_.text->len = length;
	values_ = list_truncate(values_, values);
	guards_ = list_truncate(guards_, guards);
	nodes_ = nodes;
	return false;
}

bool TreeWriter::add(Expr *expression, TreeUse use, bool may_fail)
{
	use_ = use;
	may_fail_ = may_fail;
	auto *node = reinterpret_cast<Node *>(expression);
	return !contain_volatile_functions(node) && !contain_subplans(node) &&
		   all_or_nothing([&] { return write(expression, 1, false); });
}

bool TreeWriter::is_value(Expr *expression) const
{
	return !bms_overlap(rel_->relids, pull_varnos(root_, reinterpret_cast<Node *>(expression)));
}

/* Beside an id or a payload, a value stays whole, because it chooses shards and indexes. */
bool TreeWriter::write(Expr *expression, int depth, bool is_among_numbers)
{
	if (depth > rows::kMaxDepth || ++nodes_ > rows::kMaxNodes || !listed_type(type_of(expression)))
		return false;
	if (!is_value(expression))
		return write_parts(expression, depth);
	if (use_ == TreeUse::kCondition && is_among_numbers &&
		has_cast_or_division(reinterpret_cast<Node *>(expression), nullptr)) {
		if (!may_fail_)
			return false;
		if (all_or_nothing([&] { return write_parts(expression, depth); }))
			return true;
	}
	out_.number(rows::Node::kValue);
	values_ = lappend(values_, guarded_value(expression, guards_));
	return true;
}

bool TreeWriter::write_parts(Expr *expression, int depth)
{
	using enum rows::Node;
	switch (nodeTag(expression)) {
	case T_Var:
		if (castNode(Var, expression)->varattno <= 0)
			return false;
		out_.number(kColumn);
		put_column(out_, TupleDescAttr(table_, castNode(Var, expression)->varattno - 1));
		return true;
	case T_BoolExpr: {
		const auto *logic = castNode(BoolExpr, expression);
		return write_node(logic->boolop == AND_EXPR  ? kAnd
						  : logic->boolop == OR_EXPR ? kOr
													 : kNot,
						  "", logic->args, depth);
	}
	case T_NullTest: {
		const auto *test = castNode(NullTest, expression);
		if (test->nulltesttype == IS_NULL)
			return write_node(kIsNull, "", list_make1(test->arg), depth);
		return write_node(kNot, "", list_make1(negate_clause(reinterpret_cast<Node *>(expression))), depth);
	}
	case T_OpExpr: {
		const auto *op = castNode(OpExpr, expression);
		return write_operator(kOperator, op->opno, op->inputcollid, op->args, depth);
	}
	case T_ScalarArrayOpExpr: {
		const auto *op = castNode(ScalarArrayOpExpr, expression);
		return write_operator(op->useOr ? kAny : kAll, op->opno, op->inputcollid, op->args, depth);
	}
	case T_FuncExpr:
		return write_function(castNode(FuncExpr, expression), depth);
	case T_SubscriptingRef:
		return write_subscripts(castNode(SubscriptingRef, expression), depth);
	case T_CoerceViaIO: {
		const auto *cast = castNode(CoerceViaIO, expression);
		return type_of(cast->arg) == TEXTOID && is_number_or_boolean(cast->resulttype) &&
			   write_node(kCast, listed_type(cast->resulttype), list_make1(cast->arg), depth);
	}
	default:
		return false;
	}
}

bool TreeWriter::write_node(rows::Node kind, const char *name, const List *arguments, int depth)
{
	if (!may_fail_ && (kind == rows::Node::kCast || is_division(name)))
		return false;
	out_.number(kind);
	out_.field(name);
	out_.number(list_length(arguments));
	const bool has_numbers =
		is_number_or_boolean(type_of(linitial(arguments))) && is_number_or_boolean(type_of(llast(arguments)));
	const int outer_guards = list_length(guards_);
	ListCell *cell;
	foreach (cell, arguments) {
		auto *argument = static_cast<Expr *>(lfirst(cell));
		if (!write(argument, depth + 1, has_numbers))
			return false;
		if ((kind == rows::Node::kAnd || kind == rows::Node::kOr) && is_value(argument))
			guards_ = lappend(guards_, leaves_undecided(argument, kind));
	}
	guards_ = list_truncate(guards_, outer_guards);
	return true;
}

/* The order of texts, also within jsonb, depends on each server's collation. */
bool TreeWriter::write_operator(rows::Node kind, Oid op, Oid collation, const List *arguments, int depth)
{
	const char *name = get_opname(op);
	const Oid function = get_opcode(op), operand = type_of(linitial(arguments));
	if (!rows::is_operator(name) || !is_builtin_or_own(function) ||
		(function < FirstGenbkiObjectId && op >= FirstGenbkiObjectId) ||
		(list_length(arguments) == 1 && strcmp(name, "-") != 0))
		return false;
	if ((operand == TEXTOID || operand == JSONBOID) && !rows::is_among(name, rows::kOtherOperators))
		return false;
	return (!OidIsValid(collation) || get_collation_isdeterministic(collation)) &&
		   write_node(kind, name, arguments, depth);
}

/* payload['a']['b'] is payload #> '{a,b}'. */
bool TreeWriter::write_subscripts(const SubscriptingRef *reference, int depth)
{
	ListCell *cell;
	foreach (cell, reference->refupperindexpr)
		if (type_of(lfirst(cell)) != TEXTOID)
			return false;
	ArrayExpr *path = makeNode(ArrayExpr);
	path->element_typeid = TEXTOID;
	path->array_typeid = TEXTARRAYOID;
	path->elements = reference->refupperindexpr;
	path->location = -1;
	return reference->refcontainertype == JSONBOID && !reference->refassgnexpr &&
		   write_node(rows::Node::kOperator, "#>", list_make2(reference->refexpr, path), depth);
}

/* A cast with a second argument applies a type modifier. */
bool TreeWriter::write_function(const FuncExpr *call, int depth)
{
	if (call->funcformat == COERCE_EXPLICIT_CAST || call->funcformat == COERCE_IMPLICIT_CAST)
		return call->funcid < FirstGenbkiObjectId && list_length(call->args) == 1 &&
			   is_number_or_boolean(call->funcresulttype) &&
			   write_node(rows::Node::kCast, listed_type(call->funcresulttype), call->args, depth);
	const char *name = get_func_name(call->funcid);
	return rows::is_among(name, rows::kFunctions) && is_builtin_or_own(call->funcid) &&
		   write_node(rows::Node::kFunction, name, call->args, depth);
}

} /* namespace vecext::foreign */
