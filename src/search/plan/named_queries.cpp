/*
 * named_queries.cpp: see named_queries.h.
 */
#include <string_view>

#include "search/plan/named_queries.h"

extern "C" {
#include "nodes/makefuncs.h"
#include "optimizer/optimizer.h"
#include "rewrite/rewriteManip.h"
#include "utils/lsyscache.h"

PGDLLEXPORT Datum vecext_to_textquery(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_websearch_to_textquery(PG_FUNCTION_ARGS);
}

namespace vecext::search {

namespace {

/* The name comes first, because finding a function's address loads its library. */
bool makes_textquery(const FuncExpr *call)
{
	const char *name = get_func_name(call->funcid);
	if (name == nullptr || !std::string_view(name).ends_with("to_textquery"))
		return false;
	FmgrInfo function;
	fmgr_info(call->funcid, &function);
	return function.fn_addr == vecext_to_textquery || function.fn_addr == vecext_websearch_to_textquery;
}

void turn_into_subquery(RangeTblEntry *source)
{
	if (source->funcordinality || list_length(source->functions) != 1)
		return;
	Node *call = linitial_node(RangeTblFunction, source->functions)->funcexpr;
	if (!IsA(call, FuncExpr) || !makes_textquery(castNode(FuncExpr, call)) || contain_vars_of_level(call, 0) ||
		contain_volatile_functions(call) || checkExprHasSubLink(call))
		return;
	IncrementVarSublevelsUp(call, 1, 1);
	Query *subquery = makeNode(Query);
	subquery->commandType = CMD_SELECT;
	subquery->jointree = makeFromExpr(NIL, nullptr);
	subquery->targetList =
		list_make1(makeTargetEntry(reinterpret_cast<Expr *>(call), 1, strVal(linitial(source->eref->colnames)), false));
	source->rtekind = RTE_SUBQUERY;
	source->subquery = subquery;
	source->functions = NIL;
	source->lateral = false;
}

/* Every statement comes here, so expressions are searched only if they have subqueries. */
bool expose_in_node(Node *node, void *context)
{
	if (node == nullptr || !IsA(node, Query))
		return node != nullptr && pg::walk_expression(node, expose_in_node, context);
	check_stack_depth();
	Query *query = castNode(Query, node);
	ListCell *cell;
	foreach (cell, query->rtable) {
		RangeTblEntry *source = lfirst_node(RangeTblEntry, cell);
		if (source->rtekind == RTE_FUNCTION)
			turn_into_subquery(source);
		else if (source->rtekind == RTE_SUBQUERY)
			expose_in_node(reinterpret_cast<Node *>(source->subquery), context);
	}
	if (query->hasSubLinks || query->cteList != NIL)
		pg::walk_query(query, expose_in_node, context, QTW_IGNORE_RANGE_TABLE);
	return false;
}

} /* namespace */

void expose_named_queries(Query *query)
{
	expose_in_node(reinterpret_cast<Node *>(query), nullptr);
}

} /* namespace vecext::search */
