/*
 * range_switch.cpp: see range_switch.h.
 */
#include <cmath>
#include <span>
#include <utility>

#include "search/run/range_switch.h"

extern "C" {
#include "optimizer/clauses.h"
#include "utils/tuplestore.h"
}

#include "pg/read_ahead.h"
#include "search/run/custom_node.h"
#include "search/run/reorder.h"

namespace vecext::search {

namespace {

struct OrderedRival final : RivalPlan {
	PlanState *plan = nullptr;
	double wanted = 0;
	Tuplestorestate *first_rows = nullptr;
	bool can_pause = true;        /* it goes on after a scan was cut short */
	bool has_ended = false;       /* with those */
	double earned = 0, tried = 0; /* budgets, in rows of the table */
	double left = 0;              /* of the current budget; negative if it has cut a scan short */
	List *changed_hashes = NIL;   /* the PlanStates of hashed subplans whose parameters change between rescans */

	/* Each plan has its own hash table of a subquery, but only the first to run it would see the change. */
	void renew_hashes() const
	{
		ListCell *cell = nullptr;
		foreach (cell, changed_hashes) {
			auto *subquery = static_cast<PlanState *>(lfirst(cell));
			UpdateChangedParamSet(subquery, subquery->plan->extParam);
		}
	}

	void take_turn(double rows) override
	{
		constexpr double kGrowth = 2.5, kGrowthOfPaused = 1.1, kLeastReward = 64;
		const bool goes_on = can_pause && changed_hashes == NIL && tried > 0;
		earned += rows;
		if (has_won || earned < (goes_on ? kGrowthOfPaused : kGrowth) * tried)
			return;
		left = earned - (goes_on ? tried : 0);
		tried = earned;
		MemoryContext caller = MemoryContextSwitchTo(plan->state->es_query_cxt);
		if (!goes_on) {
			ExecReScan(plan);
			tuplestore_clear(first_rows);
		}
		renew_hashes();
		has_ended = false;
		while (!has_ended && left >= 0 && static_cast<double>(tuplestore_tuple_count(first_rows)) < wanted) {
			TupleTableSlot *row = ExecProcNode(plan);
			has_ended = TupIsNull(row);
			if (!has_ended)
				tuplestore_puttupleslot(first_rows, row);
			if (left >= 0) /* a turn that finds rows is likely to win */
				left += std::fmax(2 * earned / wanted, kLeastReward);
		}
		renew_hashes();
		MemoryContextSwitchTo(caller);
		has_won = std::exchange(left, HUGE_VAL) >= 0;
	}
};

struct RangeSwitchState {
	CustomScanState css; /* first */
	OrderedRival *rival;
	List *searches; /* that it can call off */
	List *scans;    /* of the rival, with a budget */
	TupleTableSlot *stored;
	List *counts;
	bool has_begun;
};

/* A scan loops until a row passes its quals. To be stopped, it must leave them and its projection to exec_within_budget(). */
struct BudgetedScan {
	ExprState in_place_of_quals; /* first */
	ExprState *quals;
	ExecProcNodeMtd scan;
	OrderedRival *rival;
};

TupleTableSlot *exec_within_budget(PlanState *node)
{
	constexpr double kSavedAtHand = 0.5; /* of a row's price, if it needs no other page than the last row */
	auto *own = reinterpret_cast<BudgetedScan *>(std::exchange(node->qual, nullptr));
	ProjectionInfo *projection = std::exchange(node->ps_ProjInfo, nullptr);
	TupleTableSlot *row = nullptr;
	for (;;) {
		const int64 buffers = pg::buffers_used();
		row = --own->rival->left >= 0 ? own->scan(node) : nullptr;
		node->ps_ExprContext->ecxt_scantuple = row;
		if (TupIsNull(row) || ExecQual(own->quals, node->ps_ExprContext))
			break;
		if (buffers == pg::buffers_used() && !own->rival->has_dear_filter)
			own->rival->left += kSavedAtHand;
		InstrCountFiltered1(node, 1);
	}
	node->qual = &own->in_place_of_quals;
	node->ps_ProjInfo = projection;
	if (TupIsNull(row))
		return nullptr;
	return projection != nullptr ? ExecProject(projection) : row;
}

std::span<PlanState *> appended_plans(PlanState *node)
{
	if (IsA(node, AppendState))
		return {castNode(AppendState, node)->appendplans, static_cast<size_t>(castNode(AppendState, node)->as_nplans)};
	if (IsA(node, MergeAppendState))
		return {castNode(MergeAppendState, node)->mergeplans,
				static_cast<size_t>(castNode(MergeAppendState, node)->ms_nplans)};
	return {};
}

/* PostgreSQL would compute a list such as current_setting(...)::int[] for each row. Subplans must not be begun twice. */
ExprState *quals_with_lists(PlanState *scan)
{
	List *const quals = scan->plan->qual, *terms = NIL;
	if (contain_subplans(reinterpret_cast<Node *>(quals)))
		return scan->qual;
	ListCell *cell = nullptr;
	foreach (cell, quals) {
		auto *any = static_cast<ScalarArrayOpExpr *>(lfirst(cell));
		const bool is_list =
			IsA(any, ScalarArrayOpExpr) && has_open_array(any) && bms_is_empty(pull_paramids(&any->xpr));
		terms = lappend(terms, is_list ? list_make1(encode_term({TermPlan::Kind::kList, 0, 0})) : NIL);
	}
	auto *lists = candidates::create<ListFilter>();
	lists->begin(terms, scan);
	return lists->prepare(quals);
}

int relation_of(const PlanState *scan)
{
	return static_cast<int>(reinterpret_cast<const Scan *>(scan->plan)->scanrelid);
}

/* Only streaming nodes lie above these scans, so a rescan forgets that they were cut short. A nested loop needs none.
 * Adds their relations. */
void give_budget(PlanState *node, RangeSwitchState &state, Bitmapset **relations)
{
	check_stack_depth();
	OrderedRival *rival = state.rival;
	for (PlanState *part : appended_plans(node))
		give_budget(part, state, relations);
	if (IsA(node, IndexScanState) || IsA(node, IndexOnlyScanState)) {
		state.scans = lappend(state.scans, node);
		node->qual =
			&candidates::create<BudgetedScan>(BudgetedScan{{}, quals_with_lists(node), node->ExecProcNodeReal, rival})
				 ->in_place_of_quals;
		ExecSetExecProcNode(node, exec_within_budget);
		*relations = bms_add_member(*relations, relation_of(node));
		return;
	}
	rival->can_pause &= IsA(node, NestLoopState) || IsA(node, ResultState);
	if (outerPlanState(node) != nullptr && !IsA(node, SortState))
		give_budget(outerPlanState(node), state, relations);
}

/* PostgreSQL would hash a subquery's whole list for the first row, and compare each row with all keys of an ARRAY
 * subquery. The search's conditions look keys up or hash them. */
void share_conditions(ExprState *conditions, int relation, const RangeSwitchState &state)
{
	ListCell *cell = nullptr;
	foreach (cell, state.scans)
		if (auto *scan = static_cast<PlanState *>(lfirst(cell));
			IsA(scan, IndexScanState) && relation_of(scan) == relation &&
			(scan->subPlan != NIL || !bms_is_empty(pull_paramids(reinterpret_cast<Expr *>(scan->plan->qual)))))
			reinterpret_cast<BudgetedScan *>(scan->qual)->quals = conditions;
}

void find_rival_searches(PlanState *node, const Bitmapset *relations, RangeSwitchState &state)
{
	check_stack_depth();
	if (node == nullptr)
		return;
	const bool is_independent = bms_is_subset(node->plan->extParam, state.css.ss.ps.plan->allParam);
	if (ExprState *conditions = is_independent ? give_rival(node, relations, state.rival) : nullptr) {
		state.searches = lappend(state.searches, node);
		share_conditions(conditions, relation_of(node), state);
	}
	for (PlanState *part : appended_plans(node))
		find_rival_searches(part, relations, state);
	find_rival_searches(outerPlanState(node), relations, state);
	find_rival_searches(innerPlanState(node), relations, state);
}

TupleTableSlot *exec_range_switch(CustomScanState *node)
{
	constexpr double kFirstRows = 48, kFirstPerWanted = 2, kMostFirstRows = 200;
	auto &state = *reinterpret_cast<RangeSwitchState *>(node);
	OrderedRival &rival = *state.rival;
	if (!std::exchange(state.has_begun, true)) {
		rival.wanted = sum_of_counts(state.counts, node->ss.ps.ps_ExprContext);
		rival.take_turn(rival.has_dear_filter ? 1
											  : std::fmin(kFirstRows + kFirstPerWanted * rival.wanted, kMostFirstRows));
	}
	TupleTableSlot *row = rival.has_won ? nullptr : ExecProcNode(outerPlanState(node));
	if (rival.has_won && tuplestore_gettupleslot(rival.first_rows, true, false, state.stored))
		row = state.stored;
	else if (rival.has_won)
		row = rival.has_ended ? nullptr : ExecProcNode(rival.plan);
	return TupIsNull(row) ? nullptr : ExecCopySlot(node->ss.ps.ps_ResultTupleSlot, row);
}

/* Without EXEC_FLAG_REWIND, the sort starts anew after each rescan. */
void begin_range_switch(CustomScanState *node, EState *estate, int flags)
{
	auto &state = *reinterpret_cast<RangeSwitchState *>(node);
	const auto *plan = castNode(CustomScan, node->ss.ps.plan);
	outerPlanState(node) = ExecInitNode(outerPlan(plan), estate, flags & ~EXEC_FLAG_REWIND);
	innerPlanState(node) = ExecInitNode(innerPlan(plan), estate, flags & ~EXEC_FLAG_REWIND);
	state.stored = ExecInitExtraTupleSlot(estate, ExecGetResultType(innerPlanState(node)), &TTSOpsMinimalTuple);
	state.rival = candidates::create<OrderedRival>();
	state.rival->plan = innerPlanState(node);
	state.counts = ExecInitExprList(plan->custom_exprs, &node->ss.ps);
	state.rival->first_rows = tuplestore_begin_heap(false, false, work_mem);
	Bitmapset *relations = nullptr;
	give_budget(innerPlanState(node), state, &relations);
	find_rival_searches(outerPlanState(node), relations, state);
}

void end_range_switch(CustomScanState *node)
{
	tuplestore_end(reinterpret_cast<RangeSwitchState *>(node)->rival->first_rows);
	ExecEndNode(outerPlanState(node));
	ExecEndNode(innerPlanState(node));
}

bool find_changed_hashes(PlanState *node, void *context)
{
	const auto &state = *static_cast<RangeSwitchState *>(context);
	ListCell *cell = nullptr;
	foreach (cell, node->subPlan)
		if (const auto *subplan = lfirst_node(SubPlanState, cell);
			subplan->subplan->useHashTable && bms_overlap(subplan->planstate->plan->extParam, state.css.ss.ps.chgParam))
			state.rival->changed_hashes = list_append_unique_ptr(state.rival->changed_hashes, subplan->planstate);
	return pg::walk_plan_state(node, find_changed_hashes, context);
}

/* A join may have kept the rows of a search that was called off, unless a parameter of that search has changed. The
 * inner plan then stays, by an infinite budget. */
void rescan_range_switch(CustomScanState *node)
{
	auto &state = *reinterpret_cast<RangeSwitchState *>(node);
	OrderedRival &rival = *state.rival;
	MemoryContext caller = MemoryContextSwitchTo(node->ss.ps.state->es_query_cxt);
	find_changed_hashes(&node->ss.ps, &state);
	MemoryContextSwitchTo(caller);
	bool stays = std::isinf(rival.earned);
	ListCell *cell = nullptr;
	foreach (cell, state.searches)
		stays |=
			rival.has_won && !bms_overlap(static_cast<PlanState *>(lfirst(cell))->plan->allParam, node->ss.ps.chgParam);
	/* The rival's first turn comes before a search would learn of changed parameters, and it uses that one's lists. */
	foreach (cell, state.searches)
		if (auto *search = static_cast<PlanState *>(lfirst(cell));
			bms_overlap(search->plan->allParam, node->ss.ps.chgParam)) {
			UpdateChangedParamSet(search, node->ss.ps.chgParam);
			ExecReScan(search);
		}
	rival.earned = stays ? HUGE_VAL : 0;
	rival.tried = 0;
	rival.has_won = state.has_begun = false;
	if (outerPlanState(node)->chgParam == nullptr) /* else its next call does it */
		ExecReScan(outerPlanState(node));
}

constexpr CustomExecMethods kRangeSwitchExecution =
	execution_by("Vector Switch", begin_range_switch, exec_range_switch, end_range_switch, rescan_range_switch);

} /* namespace */

const CustomScanMethods range_switch_methods = {kRangeSwitchExecution.CustomName,
												create_state<RangeSwitchState, kRangeSwitchExecution>};

} /* namespace vecext::search */
