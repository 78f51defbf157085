/*
 * heap_values.cpp: see heap_values.h.
 */
#include "pages/heap_values.h"

extern "C" {
#include "access/tableam.h"
#include "catalog/index.h"
#include "executor/executor.h"
}

#include "pg/snapshot_age.h"

namespace vecext::pages {

HeapValues *open_heap_values(Relation heap, Relation index, Snapshot snapshot)
{
	auto *values = static_cast<HeapValues *>(palloc0(sizeof(HeapValues)));
	values->heap = heap;
	values->snapshot = snapshot;
	values->fetch = table_index_fetch_begin(heap);
	values->slot = table_slot_create(heap, nullptr);
	values->index_info = BuildIndexInfo(index);
	values->estate = CreateExecutorState();
	values->toast = open_toast_values();
	return values;
}

void close_heap_values(HeapValues *values)
{
	close_toast_values(values->toast);
	table_index_fetch_end(values->fetch);
	ExecDropSingleTupleTableSlot(values->slot);
	FreeExecutorState(values->estate);
	pfree(values);
}

MemoryContext heap_value_context(HeapValues *values)
{
	return GetPerTupleMemoryContext(values->estate);
}

namespace {

/* The slot's value of a column, as it is after the slot was cleared. */
Datum detached(HeapValues *values, Datum column)
{
	const Datum plain = detoasted(values->toast, column);
	return plain == column ? PointerGetDatum(PG_DETOAST_DATUM_COPY(column)) : plain;
}

} /* namespace */

bool fetch_heap_value(HeapValues *values, ItemPointerData tid, Datum *datum)
{
	bool call_again = false, all_dead = false, seen = false;
	ResetPerTupleExprContext(values->estate);
	if (table_index_fetch_tuple(values->fetch, &tid, values->snapshot, values->slot, &call_again, &all_dead)) {
		Datum columns[INDEX_MAX_KEYS];
		bool isnull[INDEX_MAX_KEYS];
		MemoryContext caller = MemoryContextSwitchTo(heap_value_context(values));
		GetPerTupleExprContext(values->estate)->ecxt_scantuple = values->slot;
		FormIndexDatum(values->index_info, values->slot, values->estate, columns, isnull);
		seen = !isnull[0];
		if (seen)
			*datum = detached(values, columns[0]);
		MemoryContextSwitchTo(caller);
	}
	ExecClearTuple(values->slot);
	table_index_fetch_reset(values->fetch);
	if (!seen)
		pg::check_snapshot_age(values->heap, ItemPointerGetBlockNumber(&tid), values->snapshot);
	return seen;
}

} /* namespace vecext::pages */
