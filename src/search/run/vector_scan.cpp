/*
 * vector_scan.cpp: see vector_scan.h. The search itself is in filtered_search.h.
 *
 * Quals run in the order that the planner gave them (plan/condition_order.h), so
 * that a leaky one sees no row that a security barrier keeps from it.
 *
 * A query that returns the distance need not compute it from the row again, which
 * would fetch a long vector from the table's TOAST: the projection takes it from a
 * slot of one column, the plan node's otherwise unused outer tuple. (unread_distance.h:
 * where nobody reads it.)
 */
#include <algorithm>
#include <cmath>

#include "search/run/vector_scan.h"

extern "C" {
#include "access/genam.h"
#include "catalog/pg_type_d.h"
#include "executor/executor.h"
#include "nodes/makefuncs.h"
#include "optimizer/clauses.h"
#include "utils/datum.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/ruleutils.h"
}

#include "pg/arena.h"
#include "search/run/custom_node.h"
#include "search/run/explain_lines.h"
#include "search/run/race.h"
#include "search/run/recheck_parameters.h"
#include "search/run/volatile_quals.h"

namespace vecext::search {

namespace {

uint64 resumed_statements = 0;

struct VectorScanState {
	CustomScanState css; /* first */
	VectorScanPlan plan;
	ExprState *query;
	ExprState *bound;         /* of the range; null: there is none */
	ExprState *range_query;   /* null: the range has the query of the order */
	ExprState *overlap;       /* the operand of &&, or null */
	List *limit;              /* LIMIT and OFFSET, as ExprStates; empty: the plan has the rows wanted */
	ExprState *distance;      /* as the operator computes it; null: not projected */
	TupleTableSlot *measured; /* the distance for the projection */
	bool query_ready;
	FilteredSearch search;
	ListFilter lists;
	VolatileQuals volatiles;
	ExprState *recheck;        /* null unless the node runs for EvalPlanQual */
	uint64 rejected_reported;  /* of stats.rows_rejected, to the instrumentation */
	uint64 resumed_statements; /* at the last rescan */
	MergedScan merged;
	ExprState *sort_key;                  /* of that merge, from `measured`; null until it is needed */
	std::optional<double> least_distance; /* the last bound for it */
};

VectorScanState *state_of(CustomScanState *node)
{
	return reinterpret_cast<VectorScanState *>(node);
}

const CustomScan *plan_of(const CustomScanState *node)
{
	return reinterpret_cast<const CustomScan *>(node->ss.ps.plan);
}

/* ---- begin ---- */

List *quals_with(const VectorScanState *state, int test)
{
	List *quals = NIL;
	ListCell *qual, *tests;
	forboth(qual, plan_of(&state->css)->scan.plan.qual, tests, state->plan.tests)
	{
		if (lfirst_int(tests) & test)
			quals = lappend(quals, lfirst(qual));
	}
	return quals;
}

/* Subplans must not be begun twice: each would hash its rows for itself. Then all quals
 * are tested wherever some are, except that a bound that is left for the result costs more than that. */
void init_quals(VectorScanState *scan)
{
	FilteredSearch *search = &scan->search;
	PlanState *state = &scan->css.ss.ps;
	List *const quals = quals_with(scan, kTestOnTable), *const of_index = quals_with(scan, kTestOnIndex);
	const bool have_subplans = contain_subplans(reinterpret_cast<Node *>(quals));
	List *const on_result = quals_with(scan, kTestOnResult);
	const bool all_of_index = (have_subplans && on_result == NIL) || list_length(of_index) == list_length(quals);
	scan->lists.begin(list_nth_node(List, plan_of(&scan->css)->custom_exprs, kTermsExpression), state);
	search->plan.quals = scan->lists.prepare(quals);
	search->plan.filter = all_of_index ? search->plan.quals : scan->lists.prepare(of_index);
	search->plan.rest = have_subplans ? search->plan.quals : scan->lists.prepare(quals_with(scan, kTestOnBitmap));
	search->plan.on_result = ExecInitQual(on_result, state);
	scan->volatiles.quals = ExecInitQual(quals_with(scan, kTestOnce), state);
	if (state->state->es_epq_active != nullptr)
		scan->recheck = ExecInitQual(list_nth_node(List, plan_of(&scan->css)->custom_exprs, kRecheckExpression), state);
}

/* ExecInitCustomScan() prepares for virtual tuples; ours come from the table. */
void use_table_slot(VectorScanState *state, EState *estate)
{
	ScanState *scan = &state->css.ss;
	const CustomScan *plan = plan_of(&state->css);
	Relation heap = scan->ss_currentRelation;
	ExecInitScanTupleSlot(estate, scan, RelationGetDescr(heap), table_slot_callbacks(heap));
	scan->ps.subPlan = NIL; /* those of targets and quals are found again */
	ExecAssignScanProjectionInfoWithVarno(scan, plan->scan.scanrelid);
	init_quals(state);
	scan->ps.qual = nullptr; /* ExecScan() need not repeat it */
}

struct DistanceUse {
	Expr *distance;
	bool found;
};

/* Replaces the distance by the first column of the outer tuple. */
Node *use_measured(Node *node, void *context)
{
	auto *use = static_cast<DistanceUse *>(context);
	if (node == nullptr)
		return nullptr;
	if (!equal(node, use->distance))
		return pg::change_expression(node, use_measured, context);
	use->found = true;
	return reinterpret_cast<Node *>(makeVar(OUTER_VAR, 1, FLOAT8OID, -1, InvalidOid, 0));
}

void project_measured(VectorScanState *state, EState *estate)
{
	ScanState *scan = &state->css.ss;
	const CustomScan *plan = plan_of(&state->css);
	DistanceUse use = {static_cast<Expr *>(lsecond(plan->custom_exprs)), false};
	if (scan->ps.ps_ProjInfo == nullptr || exprType(reinterpret_cast<Node *>(use.distance)) != FLOAT8OID)
		return;
	auto *targets = reinterpret_cast<List *>(
		pg::change_expression(reinterpret_cast<Node *>(plan->scan.plan.targetlist), use_measured, &use));
	if (!use.found)
		return;
	TupleDesc row = CreateTemplateTupleDesc(1);
	TupleDescInitEntry(row, 1, "distance", FLOAT8OID, -1, 0);
	state->measured = ExecInitExtraTupleSlot(estate, row, &TTSOpsVirtual);
	state->distance = ExecInitExpr(use.distance, &scan->ps);
	scan->ps.ps_ExprContext->ecxt_outertuple = state->measured;
	scan->ps.ps_ProjInfo = ExecBuildProjectionInfo(targets, scan->ps.ps_ExprContext, scan->ps.ps_ResultTupleSlot,
												   &scan->ps, RelationGetDescr(scan->ss_currentRelation));
}

void begin_bitmaps(VectorScanState *state, EState *estate, int eflags)
{
	const int flags = eflags & ~(EXEC_FLAG_BACKWARD | EXEC_FLAG_MARK); /* a bitmap cannot be read backwards */
	ListCell *cell;
	foreach (cell, plan_of(&state->css)->custom_plans)
		state->css.custom_ps =
			lappend(state->css.custom_ps, ExecInitNode(static_cast<Plan *>(lfirst(cell)), estate, flags));
	state->lists.supply_keys(state->css.custom_ps, state->plan.key_terms);
	PlanBitmap &bitmap = state->search.bitmap;
	bitmap.plans = list_copy(state->css.custom_ps);
	bitmap.lists = &state->lists;
	bitmap.scan = &state->css.ss;
	bitmap.last_count = -1;
	if (bitmap.plans != NIL)
		bitmap.context = AllocSetContextCreate(CurrentMemoryContext, "vector search bitmap", ALLOCSET_DEFAULT_SIZES);
}

void begin_scan(CustomScanState *node, EState *estate, int eflags)
{
	VectorScanState *state = state_of(node);
	FilteredSearch *search = &state->search;
	const CustomScan *plan = plan_of(node);
	state->plan = decode_plan(plan->custom_private);
	state->resumed_statements = resumed_statements;
	use_table_slot(state, estate);
	project_measured(state, estate);
	state->query = ExecInitExpr(static_cast<Expr *>(linitial(plan->custom_exprs)), &node->ss.ps);
	state->bound = ExecInitExpr(static_cast<Expr *>(lthird(plan->custom_exprs)), &node->ss.ps);
	state->range_query = ExecInitExpr(static_cast<Expr *>(lfourth(plan->custom_exprs)), &node->ss.ps);
	auto *overlap = static_cast<Expr *>(list_nth(plan->custom_exprs, 4));
	state->overlap = equal(overlap, linitial(plan->custom_exprs)) ? state->query : ExecInitExpr(overlap, &node->ss.ps);
	state->limit = ExecInitExprList(list_copy_tail(plan->custom_exprs, kLimitExpression), &node->ss.ps);
	begin_bitmaps(state, estate, eflags);
	if (eflags & EXEC_FLAG_EXPLAIN_ONLY)
		return;
	const LOCKMODE lock = exec_rt_fetch(plan->scan.scanrelid, estate)->rellockmode;
	search->plan.index = index_open(state->plan.index, lock);
	search->plan.examples = state->plan.examples;
	search->plan.by_cosine = state->plan.by_cosine;
	search->plan.returns_distance = state->distance != nullptr;
	search->plan.guarded = state->plan.guarded;
	search->table =
		candidates::create<FilteredTable>(node->ss.ss_currentRelation, search->plan.index, estate, search->stats);
	search->table->is_large = state->plan.estimates.pages > NBuffers;
	search->table->row_bytes = state->plan.estimates.pages * BLCKSZ / state->plan.estimates.rows;
	search->query_context = AllocSetContextCreate(CurrentMemoryContext, "vector search", ALLOCSET_DEFAULT_SIZES);
	search->method = state->plan.inverted ? create_inverted_method(*search) : create_graph_method(*search);
}

/* ---- rows ---- */

/* LIMIT NULL is none; what is wrong with others is for the Limit node to say. */
void take_limit(VectorScanState *state)
{
	double rows = 0;
	ListCell *cell;
	foreach (cell, state->limit) {
		bool is_null;
		const Datum part = ExecEvalExprSwitchContext(static_cast<ExprState *>(lfirst(cell)),
													 state->css.ss.ps.ps_ExprContext, &is_null);
		const bool is_count = foreach_current_index(cell) == 0;
		if (is_null && is_count) {
			state->search.query.spec.all_rows = true;
			state->search.query.estimates.limit = 0;
			return;
		}
		rows += is_null ? 0 : static_cast<double>(std::max<int64>(DatumGetInt64(part), 0));
	}
	FilterEstimates *estimates = &state->search.query.estimates;
	if (state->limit != NIL)
		estimates->limit = std::max(rows, 1.0) + estimates->ahead;
}

/* A bound on the distance from another query is a filter like any other. */
void take_range(VectorScanState *state)
{
	FilteredSearch *search = &state->search;
	ExprContext *context = state->css.ss.ps.ps_ExprContext;
	bool is_null;
	const Datum bound = ExecEvalExprSwitchContext(state->bound, context, &is_null);
	search->query.bound = is_null ? 0 : DatumGetFloat8(bound);
	search->query.bound_is_null = is_null;
	if (state->range_query == nullptr)
		return;
	const Datum query = ExecEvalExprSwitchContext(state->range_query, context, &is_null);
	search->query.spec.ranged =
		!is_null && !search->query.is_null && datum_image_eq(query, search->query.value, false, -1);
	if (!search->query.spec.ranged)
		search->query.estimates.reach = search->query.estimates.nodes;
}

/* Estimates by the lengths of the lists, and puts the smallest bitmap first. A list can have more keys than a partition
 * has rows. Looking them up would then cost more than testing all rows. */
void take_lists(VectorScanState *state)
{
	const ListFilter &lists = state->lists;
	MemoryContext caller = MemoryContextSwitchTo(state->css.ss.ps.state->es_query_cxt);
	FilterEstimates &estimates = state->search.query.estimates;
	const double lookups = state->search.method->worth_in_lookups(estimates);
	const double most_tested = estimates.members >= 0 ? estimates.members : estimates.rows;
	/* A bound may leave no row to test, and no sample tells. So its lookups must earn the list. */
	const double tested =
		state->search.query.spec.ranged ? 0 : std::min(most_tested, std::max(estimates.reach, lookups));
	const bool tries_lookups = !state->search.query.spec.knows_values && lookups <= estimates.limit;
	const double share = lists.share({estimates.limit, lookups > 0 ? lookups : estimates.reach, tested, tries_lookups});
	estimates.matches = std::max(state->plan.matches_without_lists * share, 1.0);
	PlanBitmap &bitmap = state->search.bitmap;
	list_free(std::exchange(bitmap.plans, NIL));
	estimates.members = -1;
	ListCell *cell;
	foreach (cell, state->css.custom_ps) {
		auto *source = static_cast<PlanState *>(lfirst(cell));
		if (const int qual = list_nth_int(state->plan.bypassable, foreach_current_index(cell));
			qual != kNoQual && lists.is_bypassed(qual))
			continue;
		const BitmapSize size = lists.size_of(source, estimates.rows);
		if (size.keys > 1)
			continue;
		const double members = std::max(estimates.rows * size.members, 1.0);
		const bool is_least = bitmap.plans == NIL || members < estimates.members;
		bitmap.plans = list_insert_nth(bitmap.plans, is_least ? 0 : list_length(bitmap.plans), source);
		estimates.members = is_least ? members : estimates.members;
	}
	MemoryContextSwitchTo(caller);
	if (bitmap.plans == NIL || linitial(bitmap.plans) != bitmap.source)
		bitmap.members = nullptr;
}

/* Detoasted, in the context of the query. */
NullableDatum evaluate_vector(VectorScanState *state, ExprState *expression)
{
	NullableDatum vector;
	vector.value = ExecEvalExprSwitchContext(expression, state->css.ss.ps.ps_ExprContext, &vector.isnull);
	if (!vector.isnull) {
		MemoryContext caller = MemoryContextSwitchTo(state->search.query_context);
		vector.value = PointerGetDatum(PG_DETOAST_DATUM_COPY(vector.value));
		MemoryContextSwitchTo(caller);
	}
	return vector;
}

void take_query(VectorScanState *state)
{
	FilteredSearch *search = &state->search;
	FilterEstimates estimates = state->plan.estimates;
	if (search->race != nullptr && state->lists.is_empty())
		search->race->hand_on(estimates);
	forget_query(*search);
	const NullableDatum query = evaluate_vector(state, state->query);
	search->query.value = query.value;
	search->query.is_null = query.isnull;
	search->query.has_overlap = state->overlap != nullptr;
	if (search->query.has_overlap)
		search->query.overlap = state->overlap == state->query ? query : evaluate_vector(state, state->overlap);
	search->query.estimates = estimates;
	search->query.spec = state->plan.spec;
	take_limit(state);
	if (state->bound != nullptr)
		take_range(state);
	if (!state->lists.is_empty())
		take_lists(state);
	state->query_ready = true;
}

void store_measured(VectorScanState *state, bool is_null, Datum distance)
{
	TupleTableSlot *slot = ExecClearTuple(state->measured);
	slot->tts_values[0] = distance;
	slot->tts_isnull[0] = is_null;
	ExecStoreVirtualTuple(slot);
}

/* By the operator, from the row in `slot`. */
void measure_row(VectorScanState *state, TupleTableSlot *slot)
{
	ExprContext *context = state->css.ss.ps.ps_ExprContext;
	context->ecxt_scantuple = slot;
	bool is_null;
	const Datum distance = ExecEvalExprSwitchContext(state->distance, context, &is_null);
	store_measured(state, is_null, distance);
}

void provide_distance(VectorScanState *state, TupleTableSlot *slot)
{
	double distance;
	if (state->distance == nullptr)
		return;
	if (state->search.method->operator_result(state->search.returned.current, &distance))
		store_measured(state, false, Float8GetDatum(distance));
	else
		measure_row(state, slot);
}

void report_rejected(VectorScanState *state)
{
	const uint64 rejected = state->search.stats.rows_rejected + state->volatiles.rejected;
	InstrCountFiltered1(&state->css.ss, static_cast<double>(rejected - state->rejected_reported));
	state->rejected_reported = rejected;
}

TupleTableSlot *next_row(ScanState *node)
{
	auto *state = reinterpret_cast<VectorScanState *>(node);
	if (state->search.plan.is_called_off())
		return ExecClearTuple(node->ss_ScanTupleSlot);
	if (!state->query_ready)
		take_query(state);
	TupleTableSlot *slot = node->ss_ScanTupleSlot;
	const bool found = state->volatiles.quals != nullptr ? next_passed_row(&state->volatiles, &state->search, slot)
														 : next_filtered_row(state->search, slot);
	if (!state->plan.guarded)
		report_rejected(state);
	if (!found)
		return ExecClearTuple(slot);
	hold_order(state->search.returned);
	provide_distance(state, slot);
	return slot;
}

/* For EvalPlanQual: whether another version of a row still passes. It may be hidden, so it is measured afterwards. */
bool recheck_row(ScanState *node, TupleTableSlot *slot)
{
	auto *state = reinterpret_cast<VectorScanState *>(node);
	ExprContext *context = node->ps.ps_ExprContext;
	context->ecxt_scantuple = slot;
	if (!ExecQual(state->recheck, context))
		return false;
	if (state->distance != nullptr)
		measure_row(state, slot);
	return true;
}

TupleTableSlot *exec_scan(CustomScanState *node)
{
	return ExecScan(&node->ss, next_row, recheck_row);
}

void end_scan(CustomScanState *node)
{
	FilteredSearch *search = &state_of(node)->search;
	ListCell *cell;
	foreach (cell, node->custom_ps)
		ExecEndNode(static_cast<PlanState *>(lfirst(cell)));
	if (search->method == nullptr)
		return;
	end_search(*search);
	index_close(search->plan.index, NoLock);
}

void rescan(CustomScanState *node)
{
	VectorScanState *state = state_of(node);
	if (node->ss.ps.state->es_epq_active != nullptr && renew_for_recheck(&node->ss.ps)) {
		ExecReScan(&node->ss.ps); /* which tells the subplans, and comes back here */
		return;
	}
	const bool was_resumed = std::exchange(state->resumed_statements, resumed_statements) != resumed_statements;
	const bool is_unstable = state->plan.reads_settings && (state->plan.changes_settings || was_resumed);
	const bool is_outdated = state->lists.rescan(is_unstable) || is_unstable;
	ListCell *cell;
	foreach (cell, node->custom_ps)
		UpdateChangedParamSet(static_cast<PlanState *>(lfirst(cell)), node->ss.ps.chgParam);
	if (PlanBitmap &bitmap = state->search.bitmap;
		bitmap.members != nullptr && (is_outdated || bms_overlap(bitmap.source->plan->allParam, node->ss.ps.chgParam)))
		bitmap.members = nullptr;
	state->search.table->unpin();
	ExecScanReScan(&node->ss);
	state->query_ready = false;
}

/* ---- below Merge Append ---- */

/* Whether an expression is the distance, or arithmetic on it and constants. */
bool is_form_of(const Expr *key, const Expr *distance)
{
	if (equal(key, distance))
		return true;
	if (!IsA(key, OpExpr))
		return false;
	const List *operands = reinterpret_cast<const OpExpr *>(key)->args;
	const auto *left = static_cast<Expr *>(linitial(operands)), *right = static_cast<Expr *>(llast(operands));
	if (left == right || IsA(left, Const))
		return is_form_of(right, distance);
	return IsA(right, Const) && is_form_of(left, distance);
}

/* NULL if the sort key is something that a condition makes equal to the distance. */
NullableDatum sort_key_at(VectorScanState *state, AttrNumber column, double distance)
{
	PlanState *node = &state->css.ss.ps;
	Expr *key = list_nth_node(TargetEntry, node->plan->targetlist, column - 1)->expr;
	DistanceUse use = {static_cast<Expr *>(lsecond(plan_of(&state->css)->custom_exprs)), false};
	if (equal(key, use.distance))
		return {Float8GetDatum(distance), false};
	NullableDatum result = {0, true};
	if (!is_form_of(key, use.distance))
		return result;
	if (state->sort_key == nullptr) {
		MemoryContext caller = MemoryContextSwitchTo(node->state->es_query_cxt);
		state->sort_key =
			ExecInitExpr(reinterpret_cast<Expr *>(use_measured(reinterpret_cast<Node *>(key), &use)), node);
		MemoryContextSwitchTo(caller);
	}
	store_measured(state, false, Float8GetDatum(distance));
	result.value = ExecEvalExprSwitchContext(state->sort_key, node->ps_ExprContext, &result.isnull);
	return result;
}

/* A bound ignores the filter. If rows are spread evenly, one scan in e has none of the nearest `merged` rows. */
bool bound_pays(const ScanQuery &query, int merged)
{
	const FilterEstimates &estimates = query.estimates;
	const double rank = estimates.limit * std::max(estimates.nodes / std::max(estimates.matches, 1.0), 1.0);
	return merged > 1 && rank > 0 && rank <= merged;
}

/* ---- EXPLAIN ---- */

void explain_order(CustomScanState *node, List *ancestors, ExplainState *es)
{
	const CustomScan *plan = plan_of(node);
	List *context = set_deparse_context_plan(es->deparse_cxt, node->ss.ps.plan, ancestors);
	const bool prefix = list_length(es->rtable) > 1 || es->verbose;
	char *text = deparse_expression(static_cast<Node *>(lsecond(plan->custom_exprs)), context, prefix, false);
	const VectorScanState *state = state_of(node);
	if (state->plan.spec.ordered)
		ExplainPropertyText("Order By", text, es);
	if (state->plan.spec.ranged)
		ExplainPropertyText("Range Of", text, es);
}

void explain_scan(CustomScanState *node, List *ancestors, ExplainState *es)
{
	VectorScanState *state = state_of(node);
	ExplainPropertyText("Index", get_rel_name(state->plan.index), es);
	explain_order(node, ancestors, es);
	const FilterEstimates &estimates = state->plan.estimates;
	const double in_range = state->plan.inverted ? 1 : estimates.reach / estimates.nodes;
	if (state->search.plan.quals != nullptr && es->costs)
		explain_count("Estimated Matches", std::max(estimates.matches * in_range, 1.0), es);
	if (state->least_distance && state->search.stats.searches == 0)
		ExplainPropertyFloat("Least Distance", nullptr, *state->least_distance, 3, es);
	if (!es->analyze || state->search.stats.searches == 0)
		return;
	state->search.method->explain(es);
	explain_count("Searches", state->search.stats.searches, es);
}

constexpr CustomExecMethods exec_methods =
	execution_by("Vector Search", begin_scan, exec_scan, end_scan, rescan, explain_scan);

} /* namespace */

const CustomScanMethods vector_scan_methods = {"Vector Search", create_state<VectorScanState, exec_methods>};

void note_resumed_statement()
{
	resumed_statements++;
}

Expr *order_of_vector_scan(const Plan *plan)
{
	if (!IsA(plan, CustomScan))
		return nullptr;
	const auto *scan = reinterpret_cast<const CustomScan *>(plan);
	if (scan->methods != &vector_scan_methods || !decode_plan(scan->custom_private).spec.ordered)
		return nullptr;
	return static_cast<Expr *>(lsecond(scan->custom_exprs));
}

MergedScan *merged_scan_of(PlanState *node)
{
	if (!IsA(node, CustomScanState) || castNode(CustomScanState, node)->methods != &exec_methods)
		return nullptr;
	auto *state = reinterpret_cast<VectorScanState *>(node);
	return state->plan.spec.ordered && !state->plan.inverted ? &state->merged : nullptr;
}

NullableDatum bound_first_row(PlanState *node, AttrNumber column, int merged)
{
	auto *state = reinterpret_cast<VectorScanState *>(node);
	/* EXPLAIN would tell which partitions have hidden rows near the query. */
	if (state->plan.guarded || state->measured == nullptr)
		return {0, true};
	take_query(state);
	state->least_distance = bound_pays(state->search.query, merged) ? bound_graph_search(state->search) : std::nullopt;
	return state->least_distance ? sort_key_at(state, column, *state->least_distance) : NullableDatum{0, true};
}

bool drops_late_rows(PlanState *node)
{
	return reinterpret_cast<VectorScanState *>(node)->search.query.drops_late_rows;
}

ExprState *give_rival(PlanState *node, const Bitmapset *relations, RivalPlan *rival)
{
	auto *state = reinterpret_cast<VectorScanState *>(node);
	if (!IsA(node, CustomScanState) || state->css.methods != &exec_methods || state->plan.spec.ordered ||
		!bms_is_member(static_cast<int>(plan_of(&state->css)->scan.scanrelid), relations))
		return nullptr;
	constexpr double kOperatorsOfProcedure = 100; /* its default COST */
	state->search.plan.rival = rival;
	rival->has_dear_filter |= state->plan.estimates.operators >= kOperatorsOfProcedure;
	Assert(state->search.plan.quals != nullptr); /* the bound is one */
	return state->search.plan.quals;
}

List *encode_plan(const VectorScanPlan &plan)
{
	return list_make4(make_bytes<ScanFacts>(plan), plan.tests, plan.bypassable, plan.key_terms);
}

VectorScanPlan decode_plan(const List *encoded)
{
	const auto part = [&](int i) { return static_cast<List *>(list_nth(encoded, i)); };
	return {bytes_at<ScanFacts>(encoded, 0), part(1), part(2), part(3)};
}

} /* namespace vecext::search */
