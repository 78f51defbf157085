/*
 * lazy_merge.cpp: see lazy_merge.h.
 */
#include <algorithm>
#include <span>

#include "search/run/lazy_merge.h"

extern "C" {
#include "executor/executor.h"
#include "lib/binaryheap.h"
}

#include "search/run/vector_scan.h"

namespace vecext::search {

struct LazyMerge {
	MergeAppendState *node;
	ExecProcNodeMtd next_merged; /* PostgreSQL's own function */
	bool has_returned;
	NullableDatum last_key; /* of the row that was returned last */
};

namespace {

constexpr int kFewestMerged = 4;

std::span<PlanState *> children_of(const MergeAppendState *node)
{
	return {node->mergeplans, static_cast<size_t>(node->ms_nplans)};
}

/* Null if no child is a search of an hnsw index. */
MergedScan *first_merged_scan(const MergeAppendState *node)
{
	for (PlanState *child : children_of(node))
		if (MergedScan *scan = merged_scan_of(child))
			return scan;
	return nullptr;
}

/* Replaces a child's first call. It bypasses the instrumentation, so EXPLAIN counts no placeholder. */
TupleTableSlot *give_placeholder(PlanState *child)
{
	MergedScan &scan = *merged_scan_of(child);
	const MergeAppendState *node = scan.merge->node;
	const AttrNumber column = node->ms_sortkeys->ssup_attno;
	CHECK_FOR_INTERRUPTS();
	ExecSetExecProcNode(child, child->ExecProcNodeReal);
	const NullableDatum key = bound_first_row(child, column, bms_num_members(node->ms_valid_subplans));
	scan.phase = key.isnull ? MergedScan::Phase::kRows : MergedScan::Phase::kPlaceholder;
	if (key.isnull)
		return ExecProcNode(child);
	TupleTableSlot *slot = ExecStoreAllNullTuple(child->ps_ResultTupleSlot);
	slot->tts_values[column - 1] = key.value;
	slot->tts_isnull[column - 1] = false;
	return slot;
}

/* False for a placeholder. A bound is only likely, so a child's first rows may also come too late for the order. */
bool passes_merge(LazyMerge &merge, TupleTableSlot *slot)
{
	PlanState *child = merge.node->mergeplans[DatumGetInt32(binaryheap_first(merge.node->ms_heap))];
	SortSupport order = merge.node->ms_sortkeys;
	NullableDatum key = {};
	key.value = slot_getattr(slot, order->ssup_attno, &key.isnull);
	if (MergedScan *scan = merged_scan_of(child)) {
		if (scan->phase == MergedScan::Phase::kPlaceholder) {
			scan->phase = MergedScan::Phase::kFirstRow;
			return false;
		}
		if (scan->phase == MergedScan::Phase::kFirstRow && merge.has_returned && drops_late_rows(child) &&
			ApplySortComparator(key.value, key.isnull, merge.last_key.value, merge.last_key.isnull, order) < 0)
			return false;
		scan->phase = MergedScan::Phase::kRows;
	}
	merge.has_returned = true;
	merge.last_key = key;
	return true;
}

TupleTableSlot *next_of_lazy_merge(PlanState *state)
{
	LazyMerge &merge = *first_merged_scan(castNode(MergeAppendState, state))->merge;
	if (!merge.node->ms_initialized) {
		merge.has_returned = false;
		for (PlanState *child : children_of(merge.node))
			if (merged_scan_of(child) != nullptr)
				child->ExecProcNode = give_placeholder;
	}
	for (;;) {
		TupleTableSlot *slot = merge.next_merged(state);
		if (TupIsNull(slot) || passes_merge(merge, slot))
			return slot;
	}
}

/* A statement over many partitions takes megabytes in small blocks. glibc would return them to the system each time,
 * and fault them in again. It keeps twice the largest block that was ever freed, as it does after a sort. */
void keep_memory_of_statement(int children)
{
	constexpr Size kBytesPerChild = 64 << 10, kMostBytes = 16 << 20;
	static Size largest;
	const Size bytes = std::min(children * kBytesPerChild, kMostBytes);
	if (bytes > largest)
		pfree(palloc(largest = bytes));
}

void make_lazy(MergeAppendState *node)
{
	const MergedScan *first = first_merged_scan(node);
	if (first == nullptr || first->merge != nullptr || node->ms_nplans < kFewestMerged || node->ms_nkeys != 1 ||
		!TupleDescAttr(ExecGetResultType(&node->ps), node->ms_sortkeys->ssup_attno - 1)->attbyval)
		return;
	auto *merge = static_cast<LazyMerge *>(MemoryContextAlloc(node->ps.state->es_query_cxt, sizeof(LazyMerge)));
	*merge = {node, node->ps.ExecProcNodeReal, false, {}};
	for (PlanState *child : children_of(node))
		if (MergedScan *scan = merged_scan_of(child))
			scan->merge = merge;
	ExecSetExecProcNode(&node->ps, next_of_lazy_merge);
	keep_memory_of_statement(node->ms_nplans);
}

bool find_merges(PlanState *node, void *context)
{
	if (IsA(node, MergeAppendState))
		make_lazy(castNode(MergeAppendState, node));
	return pg::walk_plan_state(node, find_merges, context);
}

} /* namespace */

void make_merges_lazy(QueryDesc *query)
{
	if (list_length(query->plannedstmt->rtable) >= kFewestMerged && query->estate != nullptr)
		find_merges(query->planstate, nullptr);
}

} /* namespace vecext::search */
