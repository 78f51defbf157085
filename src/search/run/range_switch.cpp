/*
 * range_switch.cpp: see range_switch.h.
 */
#include <cmath>
#include <span>

#include "search/run/range_switch.h"

#include "search/run/plan_numbers.h"

namespace vecext::search {

namespace {

struct RangeSwitchState {
	CustomScanState css; /* first */
	RowQuota quota;
};

/* Returns the rows that the planner expected of those searches. Subplans get no quota, because the inner plan may share
 * their results. */
double share_quota(PlanState *node, RowQuota *quota)
{
	check_stack_depth();
	if (node == nullptr || IsA(node, CustomScanState))
		return node != nullptr && give_quota(node, quota) ? node->plan->plan_rows : 0;
	double rows = share_quota(outerPlanState(node), quota) + share_quota(innerPlanState(node), quota);
	if (IsA(node, AppendState))
		for (PlanState *part :
			 std::span(castNode(AppendState, node)->appendplans, castNode(AppendState, node)->as_nplans))
			rows += share_quota(part, quota);
	return rows;
}

TupleTableSlot *exec_range_switch(CustomScanState *node)
{
	auto &state = *reinterpret_cast<RangeSwitchState *>(node);
	TupleTableSlot *row = state.quota.is_exceeded() ? nullptr : ExecProcNode(outerPlanState(node));
	if (state.quota.is_exceeded())
		row = ExecProcNode(innerPlanState(node));
	return TupIsNull(row) ? nullptr : ExecCopySlot(node->ss.ps.ps_ResultTupleSlot, row);
}

void begin_range_switch(CustomScanState *node, EState *estate, int flags)
{
	outerPlanState(node) = ExecInitNode(outerPlan(node->ss.ps.plan), estate, flags);
	innerPlanState(node) = ExecInitNode(innerPlan(node->ss.ps.plan), estate, flags);
	constexpr double kLeastRows = 64;
	RowQuota &quota = reinterpret_cast<RangeSwitchState *>(node)->quota;
	const double inner_cost = number_at(castNode(CustomScan, node->ss.ps.plan)->custom_private, 0);
	quota.rows = std::fmax(std::sqrt(inner_cost * share_quota(outerPlanState(node), &quota)), kLeastRows);
}

void end_range_switch(CustomScanState *node)
{
	ExecEndNode(outerPlanState(node));
	ExecEndNode(innerPlanState(node));
}

/* An outer plan that was cut short never runs again, because its nodes may have kept too few rows. */
void rescan_range_switch(CustomScanState *node)
{
	RowQuota &quota = reinterpret_cast<RangeSwitchState *>(node)->quota;
	if (!quota.is_exceeded())
		quota.taken = 0;
	PlanState *chosen = quota.is_exceeded() ? innerPlanState(node) : outerPlanState(node);
	if (chosen->chgParam == nullptr) /* else its next call does it */
		ExecReScan(chosen);
}

constexpr CustomExecMethods kRangeSwitchExecution = [] {
	CustomExecMethods methods = {};
	methods.CustomName = "Vector Switch";
	methods.BeginCustomScan = begin_range_switch;
	methods.ExecCustomScan = exec_range_switch;
	methods.EndCustomScan = end_range_switch;
	methods.ReScanCustomScan = rescan_range_switch;
	return methods;
}();

Node *create_range_switch(CustomScan * /*plan*/)
{
	auto *state = static_cast<RangeSwitchState *>(palloc0(sizeof(RangeSwitchState)));
	NodeSetTag(state, T_CustomScanState);
	state->css.methods = &kRangeSwitchExecution;
	return reinterpret_cast<Node *>(state);
}

} /* namespace */

const CustomScanMethods range_switch_methods = {kRangeSwitchExecution.CustomName, create_range_switch};

} /* namespace vecext::search */
