/*
 * policy_filter.cpp: see policy_filter.h.
 */
#include <type_traits>

#include "search/plan/policy_filter.h"

extern "C" {
#include "access/table.h"
#include "access/tableam.h"
#include "executor/executor.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
#include "utils/snapmgr.h"
}

#include "search/plan/query_level.h"

namespace vecext::search {

static_assert(std::is_trivially_destructible_v<PolicyFilter>, "errors jump over it");

namespace {

/* A new list of conditions, in the order that they must be tested in. */
Node *policy_conditions(const PlannerInfo *root, const RelOptInfo *rel)
{
	List *conditions = NIL;
	ListCell *cell = nullptr;
	foreach (cell, planner_rt_fetch(rel->relid, root)->securityQuals)
		conditions = list_concat(conditions, static_cast<List *>(copyObjectImpl(lfirst(cell))));
	fix_opfuncids(reinterpret_cast<Node *>(conditions));
	return reinterpret_cast<Node *>(conditions);
}

/* contain_leaked_vars() distrusts some kinds of expressions even if they have no column. */
Node *only_uses_of_columns(Node *node, void *has_case)
{
	if (node == nullptr)
		return nullptr;
	if (!IsA(node, List) && !contain_var_clause(node))
		return makeBoolConst(true, false);
	*static_cast<bool *>(has_case) |= IsA(node, CaseExpr);
	return IsA(node, CaseExpr) ? node : pg::change_expression(node, only_uses_of_columns, has_case);
}

/* A CASE may guard a branch that fails. */
bool may_fail_on_a_row(Node *conditions)
{
	bool has_case = false;
	return contain_leaked_vars(only_uses_of_columns(conditions, &has_case)) || has_case;
}

} /* namespace */

bool PolicyFilter::can_test(const PlannerInfo *root, const RelOptInfo *rel)
{
	const RangeTblEntry *table = planner_rt_fetch(rel->relid, root);
	if (rel->reloptkind != RELOPT_BASEREL || OidIsValid(rel->userid) || table->securityQuals == NIL ||
		!ActiveSnapshotSet())
		return false;
	Node *conditions = policy_conditions(root, rel);
	return !contain_subplans(conditions) && !has_parameter(conditions, PARAM_EXEC) &&
		   !contain_volatile_functions(conditions) && !may_fail_on_a_row(conditions);
}

/* Stable functions are called once, and not for each row. */
PolicyFilter::PolicyFilter(PlannerInfo *root, const RelOptInfo *rel)
	: table_(table_open(planner_rt_fetch(rel->relid, root)->relid, NoLock)), fetch_(table_index_fetch_begin(table_)),
	  context_(CreateStandaloneExprContext()),
	  policies_(ExecInitQual(reinterpret_cast<List *>(estimate_expression_value(root, policy_conditions(root, rel))),
							 nullptr))
{
	context_->ecxt_scantuple = table_slot_create(table_, nullptr);
}

bool PolicyFilter::passes(const ItemPointerData &tid)
{
	ItemPointerData version = tid;
	bool has_more = false;
	return table_index_fetch_tuple(fetch_, &version, GetActiveSnapshot(), context_->ecxt_scantuple, &has_more,
								   nullptr) &&
		   ExecQualAndReset(policies_, context_);
}

void PolicyFilter::close()
{
	ExecDropSingleTupleTableSlot(context_->ecxt_scantuple);
	FreeExprContext(context_, true);
	table_index_fetch_end(fetch_);
	table_close(table_, NoLock);
}

} /* namespace vecext::search */
