/*
 * search_functions.cpp: see search_functions.h.
 */
#include <string_view>

#include "search/plan/search_functions.h"

extern "C" {
#include "catalog/pg_proc_d.h"
#include "catalog/pg_type.h"
#include "optimizer/clauses.h"
#include "optimizer/prep.h"
#include "utils/syscache.h"
}

namespace vecext::search {

namespace {

bool is_vector_type(Oid type)
{
	HeapTuple row = type >= FirstNormalObjectId ? SearchSysCache1(TYPEOID, ObjectIdGetDatum(type)) : nullptr;
	if (row == nullptr)
		return false;
	const std::string_view name = NameStr(reinterpret_cast<Form_pg_type>(GETSTRUCT(row))->typname);
	const bool is_vector = name == "vector" || name == "halfvec";
	ReleaseSysCache(row);
	return is_vector;
}

bool calls_with_vector(const Query *query)
{
	ListCell *cell = nullptr, *argument = nullptr;
	foreach (cell, query->rtable) {
		const auto *source = lfirst_node(RangeTblEntry, cell);
		Node *call =
			source->rtekind == RTE_FUNCTION ? linitial_node(RangeTblFunction, source->functions)->funcexpr : nullptr;
		foreach (argument, call != nullptr && IsA(call, FuncExpr) ? castNode(FuncExpr, call)->args : NIL)
			if (is_vector_type(exprType(static_cast<Node *>(lfirst(argument)))))
				return true;
	}
	return false;
}

} /* namespace */

const PlannerGlobal *inline_search_functions(Query *query, ParamListInfo parameters, int *options)
{
	if (!calls_with_vector(query))
		return nullptr;
	if (max_parallel_hazard(query) == PROPARALLEL_UNSAFE) /* the function's label counts, not its body */
		*options &= ~CURSOR_OPT_PARALLEL_OK;
	PlannerInfo *root = makeNode(PlannerInfo);
	root->parse = query;
	root->glob = makeNode(PlannerGlobal);
	root->glob->boundParams = parameters;
	preprocess_function_rtes(root);
	return root->glob;
}

} /* namespace vecext::search */
