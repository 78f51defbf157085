/*
 * table_fetch.h: fetches the rows that an index leads to, as table_index_fetch_tuple() does. A heap that is
 * larger than shared buffers is read through a ring (pg/read_ahead.h), which that function cannot do.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "executor/tuptable.h"
}

namespace vecext::pages {

struct TableFetch {
	Relation table;
	Snapshot snapshot;
	IndexFetchTableData *fetch;
	TupleTableSlot *slot;
	bool is_heap;              /* then a row's address names a block */
	BufferAccessStrategy ring; /* or null */
};

/* In the current memory context. A heap of more than `most_cached` blocks gets the ring. */
TableFetch begin_table_fetch(Relation table, Snapshot snapshot, int most_cached = NBuffers);
void end_table_fetch(const TableFetch &fetch);

/* Puts the version that the snapshot sees of the HOT chain at `tid` into the slot. False if there is none. */
bool fetch_version(const TableFetch &fetch, ItemPointerData tid);

/* Clears the slot and drops all pins. */
void release_version(const TableFetch &fetch);

} /* namespace vecext::pages */
