/*
 * unread_distance.cpp: see unread_distance.h.
 *
 * The distance is a "junk" column of the plan, which ends with the query, or subquery,
 * that is ordered by it: the executor drops it when it hands rows out, and what reads a
 * subquery knows nothing of it. It is put into the plan as NULL where nothing but LIMIT,
 * the last node of a query, stands between the scan and that end, so that nothing in the
 * plan can look at it. LIMIT WITH TIES does.
 */
#include "search/plan/unread_distance.h"

#include "search/run/vector_scan.h"

extern "C" {
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
}

#include "search/plan/query_level.h"
#include "search/plan/search_goal.h"

namespace vecext::search {

namespace {

/* The distance that a scan of ours gives its rows in the order of; null of others. */
Expr *order_of(const Plan *plan)
{
	if (!IsA(plan, IndexScan))
		return order_of_vector_scan(plan);
	const auto *scan = reinterpret_cast<const IndexScan *>(plan);
	return scan->indexorderbyorig != NIL && is_hnsw_index(scan->indexid)
			   ? static_cast<Expr *>(linitial(scan->indexorderbyorig))
			   : nullptr;
}

/* The node that a query gets its rows, or the first ones of them, from as they are. */
const Plan *source_of(const Plan *end)
{
	if (!IsA(end, Limit))
		return end;
	const bool ties = reinterpret_cast<const Limit *>(end)->limitOption == LIMIT_OPTION_WITH_TIES;
	return ties ? nullptr : outerPlan(end);
}

/* `end` gives the rows of a query. */
void leave_out_unread(const Plan *end)
{
	const Plan *plan = source_of(end);
	Expr *order = plan != nullptr ? order_of(plan) : nullptr;
	if (order == nullptr)
		return;
	ListCell *cell;
	foreach (cell, plan->targetlist) {
		auto *entry = lfirst_node(TargetEntry, cell);
		Node *column = reinterpret_cast<Node *>(entry->expr);
		if (entry->resjunk && has_node(column, [&](Node *part) { return equal(part, order); }))
			entry->expr =
				reinterpret_cast<Expr *>(makeNullConst(exprType(column), exprTypmod(column), exprCollation(column)));
	}
}

void look_through(const Plan *plan);

void look_through_query(const Plan *end)
{
	if (end != nullptr)
		leave_out_unread(end);
	look_through(end);
}

void look_through(const List *plans)
{
	ListCell *cell;
	foreach (cell, plans)
		look_through(static_cast<const Plan *>(lfirst(cell)));
}

/* Subqueries end with LIMIT, or below a node of their own. */
void look_through(const Plan *plan)
{
	if (plan == nullptr)
		return;
	check_stack_depth();
	look_through(outerPlan(plan));
	look_through(innerPlan(plan));
	if (IsA(plan, Limit))
		leave_out_unread(plan);
	else if (IsA(plan, Append))
		look_through(reinterpret_cast<const Append *>(plan)->appendplans);
	else if (IsA(plan, MergeAppend))
		look_through(reinterpret_cast<const MergeAppend *>(plan)->mergeplans);
	else if (IsA(plan, CustomScan))
		look_through(reinterpret_cast<const CustomScan *>(plan)->custom_plans);
	else if (IsA(plan, SubqueryScan))
		look_through_query(reinterpret_cast<const SubqueryScan *>(plan)->subplan);
}

} /* namespace */

void drop_unread_distances(PlannedStmt *statement)
{
	look_through_query(statement->planTree);
	ListCell *cell;
	foreach (cell, statement->subplans)
		look_through_query(static_cast<const Plan *>(lfirst(cell)));
}

} /* namespace vecext::search */
