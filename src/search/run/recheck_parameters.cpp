/*
 * recheck_parameters.cpp: see recheck_parameters.h.
 */
#include "search/run/recheck_parameters.h"

extern "C" {
#include "executor/executor.h"
}

namespace vecext::search {

namespace {

/* ExecReScanSetParamPlan() does this too, but refuses an init plan that depends on no parameter. */
void renew_init_plan(SubPlanState *init)
{
	PlanState *plan = init->planstate;
	ParamExecData *parameters = plan->state->es_param_exec_vals;
	const List *results = init->subplan->setParam;
	if (parameters[linitial_int(results)].execPlan != nullptr)
		return; /* it has not run */
	for (int i = 0; i < list_length(results); i++)
		parameters[list_nth_int(results, i)].execPlan = init;
	/* Its parameters may not be set yet. With changed ones, it starts anew when it is next run. */
	if (plan->plan->extParam != nullptr)
		plan->chgParam = bms_add_members(plan->chgParam, plan->plan->extParam);
	else
		ExecReScan(plan);
}

/* Inner ones come first, because a rescan may read their results. A WITH query has no result in a parameter. */
bool renew_init_plans(PlanState *node, void *context)
{
	pg::walk_plan_state(node, renew_init_plans, context);
	for (int i = 0; i < list_length(node->initPlan); i++)
		if (auto *init = list_nth_node(SubPlanState, node->initPlan, i); init->subplan->subLinkType != CTE_SUBLINK)
			renew_init_plan(init);
	return false;
}

} /* namespace */

bool renew_for_recheck(PlanState *node)
{
	renew_init_plans(node, nullptr);
	if (bms_is_subset(node->plan->allParam, node->chgParam))
		return false;
	node->chgParam = bms_add_members(node->chgParam, node->plan->allParam);
	return true;
}

} /* namespace vecext::search */
