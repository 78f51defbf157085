/*
 * tree.cpp: see tree.h.
 */
#include "foreign/tree.h"

extern "C" {
#include "access/transam.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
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

} /* namespace */

bool TreeWriter::add(Expr *expression)
{
	const int length = out_.text->len, values = list_length(values_), nodes = nodes_;
	auto *node = reinterpret_cast<Node *>(expression);
	if (!contain_volatile_functions(node) && !contain_subplans(node) && write(expression, 1))
		return true;
	out_.text->len = length;
	values_ = list_truncate(values_, values);
	nodes_ = nodes;
	return false;
}

bool TreeWriter::write(Expr *expression, int depth)
{
	using enum rows::Node;
	if (depth > rows::kMaxDepth || ++nodes_ > rows::kMaxNodes || !listed_type(type_of(expression)))
		return false;
	if (!bms_overlap(rel_->relids, pull_varnos(root_, reinterpret_cast<Node *>(expression)))) {
		out_.number(kValue);
		values_ = lappend(values_, expression);
		return true;
	}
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
	if (!may_fail_ && (kind == rows::Node::kCast || *name == '/' || *name == '%'))
		return false;
	out_.number(kind);
	out_.field(name);
	out_.number(list_length(arguments));
	ListCell *cell;
	foreach (cell, arguments)
		if (!write(static_cast<Expr *>(lfirst(cell)), depth + 1))
			return false;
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
