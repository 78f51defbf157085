/*
 * heap_values.h: exact values of rows from the table, for searches whose index
 * has none, or only rounded ones.
 *
 * A row is looked up as an index scan does: by the address of its HOT chain, in
 * the version that the snapshot sees. All versions of a chain have the same
 * indexed value. No pin is kept between calls.
 */
#pragma once

#include "pg/heap_reader.h"
#include "pg/storage/toast.h"

extern "C" {
#include "nodes/execnodes.h"
#include "utils/snapshot.h"
}

namespace vecext::pages {

struct HeapValues {
	pg::HeapReader rows;
	TupleTableSlot *slot;
	IndexInfo *index_info;
	EState *estate;
	pg::ToastValues *toast;
	AttrNumber source; /* the column that values are read or computed from; 0 unless it is one of variable length */
};

/* In the current memory context, which must last until close_heap_values(). */
HeapValues *open_heap_values(Relation heap, Relation index, Snapshot snapshot);
void close_heap_values(HeapValues *values);

/* The indexed value of a row, detoasted, in memory that the next call resets. False
 * when the snapshot sees no version of the row, or its value is NULL. */
bool fetch_heap_value(HeapValues *values, ItemPointerData tid, Datum *datum);

/* Reads the pages that fetch_heap_value() needs for these rows together (pg/read_ahead.h): first those of the
 * table, and then those of its TOAST relation. */
constexpr uint32 kMostRowsAhead = 64;
void read_rows_ahead(HeapValues *values, std::span<const ItemPointerData> tids);

/* For the planner, which does not count it: the cost of reading a value of so many bytes from TOAST. It is 0 if the
 * table's rows are wide enough to hold such values. */
Cost detoasting_cost(const RelOptInfo *table, double value_bytes);

/* Memory for what is made of such a value. */
MemoryContext heap_value_context(HeapValues *values);

} /* namespace vecext::pages */
