/*
 * table_fetch.cpp: see table_fetch.h.
 */
#include "pages/table_fetch.h"

extern "C" {
#include "access/heapam.h"
#include "access/tableam.h"
}

#include "pg/read_ahead.h"

namespace vecext::pages {

TableFetch begin_table_fetch(Relation table, Snapshot snapshot, int most_cached)
{
	const bool is_heap = pg::is_heap(table);
	const bool is_large = is_heap && RelationGetNumberOfBlocks(table) > static_cast<BlockNumber>(most_cached);
	return {
		.table = table,
		.snapshot = snapshot,
		.fetch = table_index_fetch_begin(table),
		.slot = table_slot_create(table, nullptr),
		.is_heap = is_heap,
		.ring = is_large ? pg::read_ring() : nullptr,
	};
}

void end_table_fetch(const TableFetch &fetch)
{
	table_index_fetch_end(fetch.fetch);
	ExecDropSingleTupleTableSlot(fetch.slot);
}

bool fetch_version(const TableFetch &fetch, ItemPointerData tid)
{
	bool call_again = false;
	if (fetch.ring == nullptr)
		return table_index_fetch_tuple(fetch.fetch, &tid, fetch.snapshot, fetch.slot, &call_again, nullptr);
	const Buffer buffer =
		ReadBufferExtended(fetch.table, MAIN_FORKNUM, ItemPointerGetBlockNumber(&tid), RBM_NORMAL, fetch.ring);
	HeapTuple row = &reinterpret_cast<BufferHeapTupleTableSlot *>(fetch.slot)->base.tupdata;
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	const bool found = heap_hot_search_buffer(&tid, fetch.table, buffer, fetch.snapshot, row, nullptr, true);
	LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
	if (!found) {
		ReleaseBuffer(buffer);
		return false;
	}
	row->t_self = tid;
	ExecStorePinnedBufferHeapTuple(row, fetch.slot, buffer);
	return true;
}

void release_version(const TableFetch &fetch)
{
	ExecClearTuple(fetch.slot);
	table_index_fetch_reset(fetch.fetch);
}

} /* namespace vecext::pages */
