/*
 * tree.cpp: see tree.h.
 */
#include "foreign/tree.h"

extern "C" {
#include "access/transam.h"
#include "catalog/pg_collation.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "utils/guc.h"
#include "utils/jsonb.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
}

#include "foreign/collations.h"

namespace vecext::foreign {

namespace {

/* The executor adds conditions on ids. */
constexpr int kMostPlannedNodes = rows::kMaxNodes - 16;

/* Null unless it is a listed one. */
const rows::BuiltinType *builtin_type(Oid type)
{
	const auto *found = std::ranges::find(rows::kBuiltinTypes, type, &rows::BuiltinType::oid);
	return found == std::end(rows::kBuiltinTypes) ? nullptr : found;
}

bool is_cast_to(Oid type)
{
	return builtin_type(type) != nullptr && builtin_type(type)->is_cast_to;
}

bool is_number_or_boolean(Oid type)
{
	return is_cast_to(type) && builtin_type(type)->version == rows::kFirstVersion;
}

bool is_text(Oid type)
{
	return type == TEXTOID || type == VARCHAROID;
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

/* The type of a constant that is no array or object. Unset for any other expression. */
std::optional<jbvType> json_scalar_type(const void *expression)
{
	const auto *constant = static_cast<const Const *>(expression);
	JsonbValue scalar;
	if (!IsA(constant, Const) || constant->constisnull ||
		!JsonbExtractScalar(&DatumGetJsonbP(constant->constvalue)->root, &scalar))
		return std::nullopt;
	return scalar.type;
}

} /* namespace */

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

template <class Write> bool TreeWriter::all_or_nothing(const Write &write)
{
	const int length = out_.text->len, values = list_length(values_), guards = list_length(guards_), nodes = nodes_;
	const TreeNeeds needs = needs_;
	const bool was_in_branch = is_in_branch_;
	if (write())
		return true;
	out_.text->len = length;
	values_ = list_truncate(values_, values);
	forms_ = list_truncate(forms_, values);
	guards_ = list_truncate(guards_, guards);
	nodes_ = nodes;
	needs_ = needs;
	is_in_branch_ = was_in_branch;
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

/* The shard itself notices whether the order of a jsonb depends on a collation. */
bool TreeWriter::add_sorted(Expr *expression, Oid collation)
{
	return all_or_nothing([&] {
		if (is_id(rel_, expression)) {
			write_column(id_column_in(expression, remote_of(rel_).special.id));
			return ++nodes_ <= kMostPlannedNodes;
		}
		if (!OidIsValid(collation))
			return add(expression, TreeUse::kOrder, true);
		nodes_++;
		write_head(rows::Node::kCollate, rows::kAsciiCollation.data(), 1);
		return is_text(type_of(expression)) && orders_by_code_point(collation) && require_new() &&
			   add(expression, TreeUse::kOrder, true);
	});
}

bool TreeWriter::require_new()
{
	needs_.is_new = remote_of(rel_).takes_new_reads();
	return needs_.is_new;
}

bool TreeWriter::is_value(Expr *expression) const
{
	return !bms_overlap(rel_->relids, pull_varnos(root_, reinterpret_cast<Node *>(expression)));
}

bool TreeWriter::may_have_type(Oid type)
{
	const char *name = listed_type(type);
	const Oid element = type_is_array(type) ? get_element_type(type) : type;
	const bool is_time = element == DATEOID || element == TIMESTAMPOID || element == TIMESTAMPTZOID;
	/* The shards read abbreviations such as IST by the default set. */
	if (is_time && strcmp(GetConfigOption("timezone_abbreviations", false, false), "Default") != 0)
		return false;
	needs_.has_times |= is_time;
	if (const rows::BuiltinType *builtin = builtin_type(element))
		return builtin->version == rows::kFirstVersion || require_new();
	return name != nullptr && (name != rows::kTextQueryType || require_new());
}

void TreeWriter::write_head(rows::Node kind, const char *name, int arguments)
{
	out_.number(kind);
	out_.field(name);
	out_.number(arguments);
}

void TreeWriter::write_column(const Var *column)
{
	out_.number(rows::Node::kColumn);
	put_column(out_, TupleDescAttr(remote_of(rel_).columns, column->varattno - 1));
}

bool TreeWriter::write_value(Expr *value, ValueForm form)
{
	const Expr *bare = IsA(value, RelabelType) ? castNode(RelabelType, value)->arg : value;
	out_.number(rows::Node::kValue);
	values_ = lappend(values_, guarded_value(value, guards_));
	forms_ = lappend_int(forms_, static_cast<int>(form));
	return !is_in_branch_ || IsA(bare, Const) || IsA(bare, Param);
}

/* Beside an id or a payload, a value stays whole, because it chooses shards and indexes. The depth leaves room for a
 * collation and an id's cast. */
bool TreeWriter::write(Expr *expression, int depth, bool is_among_numbers)
{
	if (depth > rows::kMaxDepth - 2 || ++nodes_ > kMostPlannedNodes || !may_have_type(type_of(expression)))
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
	return write_value(expression, ValueForm::kItself);
}

bool TreeWriter::write_parts(Expr *expression, int depth)
{
	using enum rows::Node;
	switch (nodeTag(expression)) {
	case T_Var:
		return write_var(castNode(Var, expression));
	case T_RelabelType: {
		Expr *inner = castNode(RelabelType, expression)->arg;
		return is_text(type_of(expression)) && is_text(type_of(inner)) && write(inner, depth, false);
	}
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
	case T_BooleanTest:
		return write_test(castNode(BooleanTest, expression), depth);
	case T_OpExpr: {
		const auto *op = castNode(OpExpr, expression);
		return write_operator(kOperator, op->opno, op->inputcollid, op->args, depth);
	}
	case T_ScalarArrayOpExpr: {
		const auto *op = castNode(ScalarArrayOpExpr, expression);
		return write_operator(op->useOr ? kAny : kAll, op->opno, op->inputcollid, op->args, depth);
	}
	case T_DistinctExpr:
		return write_equality(kIsDistinct, "", castNode(DistinctExpr, expression), depth);
	case T_NullIfExpr:
		return write_equality(kFunction, "nullif", castNode(NullIfExpr, expression), depth);
	case T_CoalesceExpr:
		return write_choice(kFunction, "coalesce", castNode(CoalesceExpr, expression)->args, depth);
	case T_CaseExpr:
		return write_case(castNode(CaseExpr, expression), depth);
	case T_FuncExpr:
		return write_function(castNode(FuncExpr, expression), depth);
	case T_SubscriptingRef:
		return write_subscripts(castNode(SubscriptingRef, expression), depth);
	case T_CoerceViaIO: {
		const auto *cast = castNode(CoerceViaIO, expression);
		return is_text(type_of(cast->arg)) && is_cast_to(cast->resulttype) &&
			   write_node(kCast, listed_type(cast->resulttype), list_make1(cast->arg), depth);
	}
	default:
		return false;
	}
}

/* The cast of an id fails only where reading the column would. */
bool TreeWriter::write_var(const Var *column)
{
	if (column->varattno <= 0 || !std::cmp_equal(column->varno, rel_->relid))
		return false;
	if (column->varattno == remote_of(rel_).special.id && is_cast_to(column->vartype)) {
		nodes_++;
		write_head(rows::Node::kCast, listed_type(column->vartype), 1);
	}
	write_column(column);
	return true;
}

/* The collation applies to the first argument, and so to the whole node. */
bool TreeWriter::write_node(rows::Node kind, const char *name, const List *arguments, int depth, const char *collation)
{
	if (!may_fail_ && (kind == rows::Node::kCast || is_division(name)))
		return false;
	write_head(kind, name, list_length(arguments));
	if (collation) {
		nodes_++;
		depth++;
		write_head(rows::Node::kCollate, collation, 1);
	}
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

bool TreeWriter::write_choice(rows::Node kind, const char *name, const List *arguments, int depth)
{
	const bool was_in_branch = is_in_branch_;
	write_head(kind, name, list_length(arguments));
	ListCell *cell;
	foreach (cell, arguments) {
		if (!write(static_cast<Expr *>(lfirst(cell)), depth + 1, false))
			return false;
		is_in_branch_ = true;
	}
	is_in_branch_ = was_in_branch;
	return require_new();
}

bool TreeWriter::write_case(const CaseExpr *choice, int depth)
{
	List *parts = NIL;
	ListCell *cell;
	foreach (cell, choice->args)
		parts = lappend(lappend(parts, lfirst_node(CaseWhen, cell)->expr), lfirst_node(CaseWhen, cell)->result);
	return !choice->arg && write_choice(rows::Node::kCase, "", lappend(parts, choice->defresult), depth);
}

/* `x IS TRUE` is coalesce(x, false), and `x IS NOT TRUE` is coalesce(NOT x, true). */
bool TreeWriter::write_test(const BooleanTest *test, int depth)
{
	const BoolTestType type = test->booltesttype;
	Expr *tested = type == IS_TRUE || type == IS_NOT_FALSE ? test->arg : make_notclause(test->arg);
	Node *otherwise = makeBoolConst(type == IS_NOT_TRUE || type == IS_NOT_FALSE, false);
	return type != IS_UNKNOWN && type != IS_NOT_UNKNOWN &&
		   write_choice(rows::Node::kFunction, "coalesce", list_make2(tested, otherwise), depth);
}

bool TreeWriter::write_equality(rows::Node kind, const char *name, const OpExpr *op, int depth)
{
	return op->opno < FirstGenbkiObjectId &&
		   (!OidIsValid(op->inputcollid) || get_collation_isdeterministic(op->inputcollid)) &&
		   write_node(kind, name, op->args, depth) && require_new();
}

/* A comparison of a bigint or uuid id with a value becomes one of point_ids, which chooses shards and the primary key. */
bool TreeWriter::write_id_comparison(rows::Node kind, std::string_view name, const List *arguments)
{
	const int own = is_id(rel_, linitial(arguments)) ? 0 : 1;
	auto *id = static_cast<Expr *>(list_nth(arguments, own)),
		 *value = static_cast<Expr *>(list_nth(arguments, 1 - own));
	const bool is_range = rows::is_among(name, rows::kOrderings);
	if (!is_id(rel_, id) || !is_cast_to(type_of(id)) || !is_value(value) ||
		(is_range ? kind != rows::Node::kOperator || !require_new() : name != "=" && name != "<>"))
		return false;
	ValueForm form = ValueForm::kIdKey;
	const char *op = name.data();
	if (is_range) {
		const bool is_upper = (name.front() == '<') == (own == 0), is_closed = name.size() == 2;
		needs_.id_type = type_of(id);
		op = is_upper ? (is_closed ? "<=" : "<") : (is_closed ? ">=" : ">");
		if (needs_.id_type == INT8OID) {
			op = is_upper ? "<" : ">=";
			form = is_upper == is_closed ? ValueForm::kIdAfter : ValueForm::kIdFrom;
		}
	}
	nodes_ += 2;
	write_head(kind, op, 2);
	write_column(id_column_in(id, remote_of(rel_).special.id));
	return write_value(value, form);
}

/* The order of texts, also within jsonb, depends on each server's collation. */
bool TreeWriter::may_order(const List *arguments, Oid collation)
{
	if (type_of(linitial(arguments)) != JSONBOID)
		return !OidIsValid(collation) ||
			   (is_text(type_of(linitial(arguments))) && orders_by_code_point(collation) && require_new());
	const std::optional<jbvType> bound =
		json_scalar_type(IsA(linitial(arguments), Const) ? linitial(arguments) : llast(arguments));
	return bound && (bound != jbvString || orders_by_code_point(DEFAULT_COLLATION_OID)) && require_new();
}

bool TreeWriter::write_operator(rows::Node kind, Oid op, Oid collation, const List *arguments, int depth)
{
	const char *name = get_opname(op);
	const Oid function = get_opcode(op), left = type_of(linitial(arguments)), right = type_of(llast(arguments));
	if (!rows::is_operator(name) || !is_builtin_or_own(function) ||
		(function < FirstGenbkiObjectId && op >= FirstGenbkiObjectId) ||
		(list_length(arguments) == 1 && strcmp(name, "-") != 0) ||
		(OidIsValid(collation) && !get_collation_isdeterministic(collation)))
		return false;
	if (list_length(arguments) == 2 && function < FirstGenbkiObjectId &&
		all_or_nothing([&] { return write_id_comparison(kind, name, arguments); }))
		return true;
	if (rows::is_among(name, rows::kOrderings))
		return may_order(arguments, collation) &&
			   write_node(kind, name, arguments, depth, OidIsValid(collation) ? rows::kAsciiCollation.data() : nullptr);
	if (!rows::is_among(name, rows::kNewOperators))
		return (left != JSONBOID || rows::is_among(name, rows::kOtherOperators)) &&
			   write_node(kind, name, arguments, depth);
	if (*name == '@') /* between two texts, @@ depends on a setting */
		return kind == rows::Node::kOperator && !is_text(right) && write_node(kind, name, arguments, depth);
	const char *letters = collation_for_case(collation);
	return letters != nullptr && write_node(kind, name, arguments, depth, letters) && require_new();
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
		return is_builtin_or_own(call->funcid) && list_length(call->args) == 1 && is_cast_to(call->funcresulttype) &&
			   write_node(rows::Node::kCast, listed_type(call->funcresulttype), call->args, depth);
	const char *name = get_func_name(call->funcid);
	if (!rows::is_function(name) || !is_builtin_or_own(call->funcid))
		return false;
	const bool changes_case = strcmp(name, "lower") == 0 || strcmp(name, "upper") == 0;
	const char *letters = changes_case ? collation_for_case(call->inputcollid) : nullptr;
	return changes_case == (letters != nullptr) &&
		   write_node(rows::Node::kFunction, name, call->args, depth, letters) &&
		   (rows::is_among(name, rows::kFunctions) || require_new());
}

} /* namespace vecext::foreign */
