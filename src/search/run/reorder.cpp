/*
 * reorder.cpp: see reorder.h.
 */
#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "search/run/reorder.h"

extern "C" {
#include "common/hashfn.h"
#include "executor/executor.h"
#include "utils/hsearch.h"
#include "utils/sortsupport.h"
#include "utils/tuplesort.h"
#include "utils/tuplestore.h"
}

#include "search/run/custom_node.h"

namespace vecext::search {

namespace {

enum class ReorderStage { kUnread, kSorted, kPassing };

struct ReorderState {
	CustomScanState css; /* first */
	ReorderPlan plan;
	List *counts; /* of ExprState */
	SortSupportData order;
	TupleTableSlot *stored;

	/* Until the next rescan. */
	ReorderStage stage;
	bool input_ended;
	Tuplesortstate *first_rows;
	Tuplestorestate *late_rows; /* null until there is one */
	NullableDatum last_key;
	double missing; /* rows or groups */
	HTAB *groups;   /* the hashes of those that are counted; null until there is one */
};
static_assert(FLOAT8PASSBYVAL, "last_key outlives its row");

/* A plan that has ended must not be asked again. */
TupleTableSlot *next_input(ReorderState &state)
{
	TupleTableSlot *row = state.input_ended ? nullptr : ExecProcNode(outerPlanState(&state));
	state.input_ended = TupIsNull(row);
	return state.input_ended ? nullptr : row;
}

HTAB *create_group_hashes()
{
	HASHCTL control = {};
	control.keysize = control.entrysize = sizeof(uint32);
	control.hcxt = CurrentMemoryContext;
	return hash_create("reordered groups", 64, &control, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
}

/* If two groups have one hash, a few more rows are read. */
bool begins_group(ReorderState &state, TupleTableSlot *row)
{
	if (state.plan.group_columns == NIL)
		return true;
	if (state.groups == nullptr)
		state.groups = create_group_hashes();
	ExprContext *scratch = state.css.ss.ps.ps_ExprContext;
	ResetExprContext(scratch);
	MemoryContext caller = MemoryContextSwitchTo(scratch->ecxt_per_tuple_memory);
	uint32 hash = 0;
	for (int i = 0; i < list_length(state.plan.group_columns); i++) {
		const int column = list_nth_int(state.plan.group_columns, i);
		const Oid function = list_nth_oid(state.plan.hash_functions, i);
		const Oid collation = TupleDescAttr(state.stored->tts_tupleDescriptor, column - 1)->attcollation;
		bool is_null = false;
		const Datum value = slot_getattr(row, column, &is_null);
		hash = hash_combine(hash, is_null ? 0 : DatumGetUInt32(OidFunctionCall1Coll(function, collation, value)));
	}
	MemoryContextSwitchTo(caller);
	bool known = false;
	hash_search(state.groups, &hash, HASH_ENTER, &known);
	return !known;
}

bool is_late(ReorderState &state, TupleTableSlot *row)
{
	bool is_null = false;
	const Datum key = slot_getattr(row, state.plan.key, &is_null);
	return ApplySortComparator(key, is_null, state.last_key.value, state.last_key.isnull, &state.order) < 0;
}

/* It does not stop at a late row. A join may give more rows of that distance, which would be lost to their group. */
void sort_first_rows(ReorderState &state)
{
	Oid collation = InvalidOid;
	state.first_rows =
		tuplesort_begin_heap(state.stored->tts_tupleDescriptor, 1, &state.plan.key, &state.plan.sort_operator,
							 &collation, &state.plan.nulls_first, work_mem, nullptr, TUPLESORT_NONE);
	state.missing = sum_of_counts(state.counts, state.css.ss.ps.ps_ExprContext);
	bool has_rows = false, was_late = false;
	while (TupleTableSlot *row = state.missing > 0 || was_late ? next_input(state) : nullptr) {
		CHECK_FOR_INTERRUPTS();
		was_late = std::exchange(has_rows, true) && is_late(state, row);
		if (!was_late)
			state.last_key.value = slot_getattr(row, state.plan.key, &state.last_key.isnull);
		if (begins_group(state, row))
			state.missing--;
		tuplesort_puttupleslot(state.first_rows, row);
	}
	tuplesort_performsort(state.first_rows);
}

TupleTableSlot *next_in_order(ReorderState &state)
{
	while (TupleTableSlot *row = next_input(state)) {
		CHECK_FOR_INTERRUPTS();
		if (!is_late(state, row))
			return row;
		if (!state.plan.keeps_all)
			continue;
		if (state.late_rows == nullptr)
			state.late_rows = tuplestore_begin_heap(false, false, work_mem);
		tuplestore_puttupleslot(state.late_rows, row);
	}
	return nullptr;
}

TupleTableSlot *next_reordered(ReorderState &state)
{
	if (state.stage == ReorderStage::kUnread) {
		sort_first_rows(state);
		state.stage = ReorderStage::kSorted;
	}
	if (state.stage == ReorderStage::kSorted) {
		if (tuplesort_gettupleslot(state.first_rows, true, false, state.stored, nullptr))
			return state.stored;
		state.stage = ReorderStage::kPassing;
	}
	if (TupleTableSlot *row = next_in_order(state))
		return row;
	const bool has_late =
		state.late_rows != nullptr && tuplestore_gettupleslot(state.late_rows, true, false, state.stored);
	return has_late ? state.stored : nullptr;
}

/* The parent expects a virtual slot. The plan's projection would take two calls of random() for one column. */
TupleTableSlot *exec_reorder(CustomScanState *node)
{
	auto &state = *reinterpret_cast<ReorderState *>(node);
	TupleTableSlot *result = ExecClearTuple(node->ss.ps.ps_ResultTupleSlot);
	if (TupleTableSlot *row = next_reordered(state)) {
		ExecCopySlot(result, row);
		state.last_key.value = slot_getattr(result, state.plan.key, &state.last_key.isnull);
	}
	return result;
}

/* Whether a row comes after the stored one. */
bool is_beyond(ReorderState &state, TupleTableSlot *row)
{
	if (TupIsNull(state.stored))
		return true;
	bool is_null = false;
	const Datum key = slot_getattr(row, state.plan.key, &is_null);
	const Datum last = slot_getattr(state.stored, state.plan.key, &is_null);
	return ApplySortComparator(key, false, last, false, &state.order) > 0;
}

bool is_cut_off(ReorderState &state, TupleTableSlot *row)
{
	bool is_null = false;
	const Datum distance = slot_getattr(row, state.plan.distance, &is_null);
	if (is_null || std::isnan(DatumGetFloat8(distance))) {
		/* The place of its group depends on whether that has any other row. */
		if (state.missing > 0 && state.plan.group_columns != NIL)
			state.missing = HUGE_VAL;
		return state.missing <= 0;
	}
	if (state.missing <= 0)
		return is_beyond(state, row);
	if (!std::isinf(state.missing) && begins_group(state, row)) {
		state.missing--;
		if (state.plan.key != 0 && is_beyond(state, row))
			ExecCopySlot(state.stored, row);
	}
	return false;
}

TupleTableSlot *exec_cutoff(CustomScanState *node)
{
	constexpr double kGroupsPerKilobyte = 32;
	auto &state = *reinterpret_cast<ReorderState *>(node);
	if (std::exchange(state.stage, ReorderStage::kPassing) == ReorderStage::kUnread) {
		const double wanted = sum_of_counts(state.counts, state.css.ss.ps.ps_ExprContext);
		state.missing = state.plan.keeps_all || wanted > work_mem * kGroupsPerKilobyte ? HUGE_VAL : wanted;
	}
	TupleTableSlot *row = state.missing > 0 || state.plan.key != 0 ? next_input(state) : nullptr;
	state.input_ended = row == nullptr || is_cut_off(state, row);
	return state.input_ended ? nullptr : ExecCopySlot(node->ss.ps.ps_ResultTupleSlot, row);
}

void begin_reorder(CustomScanState *node, EState *estate, int flags)
{
	auto &state = *reinterpret_cast<ReorderState *>(node);
	const auto *plan = castNode(CustomScan, node->ss.ps.plan);
	outerPlanState(node) = ExecInitNode(outerPlan(plan), estate, flags);
	state.plan = {bytes_at<ReorderKey>(plan->custom_private, 0), static_cast<List *>(lsecond(plan->custom_private)),
				  static_cast<List *>(lthird(plan->custom_private))};
	state.counts = ExecInitExprList(plan->custom_exprs, &node->ss.ps);
	state.stored = ExecInitExtraTupleSlot(estate, ExecGetResultType(outerPlanState(node)), &TTSOpsMinimalTuple);
	state.order.ssup_cxt = CurrentMemoryContext;
	state.order.ssup_nulls_first = state.plan.nulls_first;
	if (state.plan.key != 0)
		PrepareSortSupportFromOrderingOp(state.plan.sort_operator, &state.order);
}

void forget_reordered(CustomScanState *node)
{
	auto &state = *reinterpret_cast<ReorderState *>(node);
	ExecClearTuple(state.stored);
	if (state.first_rows != nullptr)
		tuplesort_end(state.first_rows);
	if (state.late_rows != nullptr)
		tuplestore_end(state.late_rows);
	hash_destroy(std::exchange(state.groups, nullptr));
	state.first_rows = nullptr;
	state.late_rows = nullptr;
	state.stage = ReorderStage::kUnread;
	state.input_ended = false;
}

void end_reorder(CustomScanState *node)
{
	forget_reordered(node);
	ExecEndNode(outerPlanState(node));
}

void rescan_reorder(CustomScanState *node)
{
	forget_reordered(node);
	if (outerPlanState(node)->chgParam == nullptr) /* else its next call does it */
		ExecReScan(outerPlanState(node));
}

constexpr CustomExecMethods kReorderExecution =
	execution_by("Vector Reorder", begin_reorder, exec_reorder, end_reorder, rescan_reorder);
constexpr CustomExecMethods kCutoffExecution =
	execution_by("Vector Cutoff", begin_reorder, exec_cutoff, end_reorder, rescan_reorder);

} /* namespace */

const CustomScanMethods reorder_methods = {kReorderExecution.CustomName, create_state<ReorderState, kReorderExecution>};
const CustomScanMethods cutoff_methods = {kCutoffExecution.CustomName, create_state<ReorderState, kCutoffExecution>};

double sum_of_counts(const List *counts, ExprContext *context)
{
	double rows = 0;
	ListCell *cell;
	foreach (cell, counts) {
		bool is_null = false;
		const Datum count = ExecEvalExprSwitchContext(static_cast<ExprState *>(lfirst(cell)), context, &is_null);
		if (is_null)
			return std::numeric_limits<double>::infinity();
		rows += static_cast<double>(DatumGetInt64(count));
	}
	return std::max(rows, 1.0);
}

List *encode_reorder(const ReorderPlan &plan)
{
	return list_make3(make_bytes<ReorderKey>(plan), plan.group_columns, plan.hash_functions);
}

} /* namespace vecext::search */
