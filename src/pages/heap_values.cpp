/*
 * heap_values.cpp: see heap_values.h.
 */
#include "pages/heap_values.h"

extern "C" {
#include "access/tableam.h"
#include "access/xact.h"
#include "catalog/index.h"
#include "executor/executor.h"
#include "optimizer/optimizer.h"
}

#include "pg/read_ahead.h"
#include "pg/snapshot_age.h"

namespace vecext::pages {

namespace {

AttrNumber source_column(Relation heap, const IndexInfo *index_info)
{
	int column = index_info->ii_IndexAttrNumbers[0];
	if (column == 0) {
		Bitmapset *columns = nullptr;
		pull_varattnos(static_cast<Node *>(linitial(index_info->ii_Expressions)), 1, &columns);
		if (!bms_get_singleton_member(columns, &column))
			return 0;
		column += FirstLowInvalidHeapAttributeNumber;
	}
	return column > 0 && TupleDescAttr(RelationGetDescr(heap), column - 1)->attlen == -1 ? column : 0;
}

} /* namespace */

HeapValues *open_heap_values(Relation heap, Relation index, Snapshot snapshot)
{
	auto *values = static_cast<HeapValues *>(palloc0(sizeof(HeapValues)));
	values->rows = pg::HeapReader(heap, snapshot);
	values->rows.use_ring_above(NBuffers);
	values->slot = table_slot_create(heap, nullptr);
	values->index_info = BuildIndexInfo(index);
	values->source = source_column(heap, values->index_info);
	values->estate = CreateExecutorState();
	values->toast = pg::open_toast_values();
	return values;
}

void close_heap_values(HeapValues *values)
{
	close_toast_values(values->toast);
	ExecDropSingleTupleTableSlot(values->slot);
	values->rows.close();
	FreeExecutorState(values->estate);
	pfree(values);
}

Cost detoasting_cost(const RelOptInfo *table, double value_bytes)
{
	constexpr double kDescentOperators = 30, kChunkBytes = 1996;
	if (static_cast<double>(table->pages) * BLCKSZ / Max(table->tuples, 1.0) >= value_bytes)
		return 0;
	return value_bytes / BLCKSZ * seq_page_cost + kDescentOperators * cpu_operator_cost +
		   value_bytes / kChunkBytes * cpu_tuple_cost;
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
	pg::HeapReader &rows = values->rows;
	bool seen = false;
	ResetPerTupleExprContext(values->estate);
	if (rows.fetch(tid, values->slot)) {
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
	rows.unpin();
	if (!seen)
		pg::check_snapshot_age(rows.table(), ItemPointerGetBlockNumber(&tid), rows.snapshot());
	return seen;
}

void read_rows_ahead(HeapValues *values, std::span<const ItemPointerData> tids)
{
	Assert(tids.size() <= kMostRowsAhead);
	pg::HeapReader &rows = values->rows;
	if (!rows.is_heap())
		return;
	BlockNumber blocks[kMostRowsAhead];
	for (size_t i = 0; i < tids.size(); i++)
		blocks[i] = ItemPointerGetBlockNumber(&tids[i]);
	pg::read_ahead(rows.table(), {blocks, tids.size()}, rows.ring());
	/* A look at a row would take a predicate lock on it. */
	if (values->source == 0 || IsolationIsSerializable())
		return;
	varatt_external pointers[kMostRowsAhead];
	uint32 count = 0;
	for (const ItemPointerData &tid : tids) {
		bool is_null = true;
		const Datum stored = rows.fetch(tid, values->slot) ? slot_getattr(values->slot, values->source, &is_null) : 0;
		if (is_null)
			continue;
		/* Rows with vectors of their own are read once. */
		if (!pg::is_in_toast(stored, &pointers[count]))
			break;
		count++;
	}
	ExecClearTuple(values->slot);
	rows.unpin();
	read_values_ahead(values->toast, {pointers, count});
}

} /* namespace vecext::pages */
