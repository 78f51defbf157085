/*
 * row_reader.cpp: see row_reader.h.
 */
#include <algorithm>

#include "search/run/row_reader.h"

#include "pg/read_ahead.h"
#include "search/run/heap_pages.h"

namespace vecext::search {

namespace {

BlockNumber block_of(const hnsw::RowId &row)
{
	const ItemPointerData tid = hnsw::tid_of(row);
	return ItemPointerGetBlockNumber(&tid);
}

void turn_to_page(RowReader *reader, BlockNumber block)
{
	if (BufferIsValid(reader->buffer) && reader->block == block)
		return;
	reset_row_reader(reader);
	reader->buffer = pg::pin_page(reader->table, reader->recent, block);
	reader->block = block;
	heap_page_prune_opt(reader->table, reader->buffer);
}

bool read_heap_row(RowReader *reader, ItemPointerData tid, Snapshot snapshot, TupleTableSlot *slot, bool *all_dead)
{
	HeapTuple tuple = &reinterpret_cast<BufferHeapTupleTableSlot *>(slot)->base.tupdata;
	turn_to_page(reader, ItemPointerGetBlockNumber(&tid));
	LockBuffer(reader->buffer, BUFFER_LOCK_SHARE);
	const bool found = find_visible(reader->table, reader->buffer, tid, snapshot, tuple, all_dead);
	LockBuffer(reader->buffer, BUFFER_LOCK_UNLOCK);
	if (!found)
		return false;
	slot->tts_tableOid = RelationGetRelid(reader->table);
	ExecStoreBufferHeapTuple(tuple, slot, reader->buffer);
	return true;
}

/* What a condition on a row reads: mostly its head and the columns that follow. */
void touch_row(const char *row, Size bytes)
{
	constexpr Size kMostBytes = 128;
	pg::touch(row);
	for (Size at = pg::kCacheLine; at < std::min(bytes, kMostBytes); at += pg::kCacheLine)
		__builtin_prefetch(row + at);
}

void read_pages_ahead(const RowReader *reader, const hnsw::RowId *rows, uint32 count)
{
	for (const hnsw::RowId &row : std::span(rows, count)) {
		const Buffer expected = pg::expected_buffer(reader->recent, block_of(row));
		if (expected <= 0 || !pg::seems_to_hold(expected, block_of(row)))
			PrefetchBuffer(reader->table, MAIN_FORKNUM, block_of(row));
	}
}

} /* namespace */

RowReader *begin_row_reader(Relation table)
{
	auto *reader = static_cast<RowReader *>(palloc0(sizeof(RowReader)));
	reader->table = table;
	if (pg::is_heap(table))
		reader->recent = pg::recent_buffers(table);
	else
		reader->fetch = table_index_fetch_begin(table);
	return reader;
}

void end_row_reader(RowReader *reader)
{
	reset_row_reader(reader);
	if (reader->fetch != nullptr)
		table_index_fetch_end(reader->fetch);
	pfree(reader);
}

void reset_row_reader(RowReader *reader)
{
	if (BufferIsValid(reader->buffer))
		ReleaseBuffer(reader->buffer);
	reader->buffer = InvalidBuffer;
	if (reader->fetch != nullptr)
		table_index_fetch_reset(reader->fetch);
}

bool read_row(RowReader *reader, const hnsw::RowId &row, Snapshot snapshot, TupleTableSlot *slot, bool *all_dead)
{
	ItemPointerData tid = hnsw::tid_of(row);
	*all_dead = false;
	if (reader->fetch == nullptr)
		return read_heap_row(reader, tid, snapshot, slot, all_dead);
	bool call_again = false;
	return table_index_fetch_tuple(reader->fetch, &tid, snapshot, slot, &call_again, all_dead);
}

/* Most are the head of their chain, too. */
bool read_version(RowReader *reader, const hnsw::RowId &row, Snapshot snapshot, TupleTableSlot *slot)
{
	ItemPointerData tid = hnsw::tid_of(row);
	bool all_dead;
	return (reader->fetch == nullptr && read_heap_row(reader, tid, snapshot, slot, &all_dead)) ||
		   table_tuple_fetch_row_version(reader->table, &tid, snapshot, slot);
}

void announce_rows(RowReader *reader, const hnsw::RowId *rows, uint32 count)
{
	static pg::RecentReads reads;
	if (reader->fetch == nullptr && count > 1 && reads.any())
		read_pages_ahead(reader, rows, count);
	const char *pages[kMostAnnounced];
	for (uint32 i = 0; i < count; i++) {
		const Buffer buffer = pg::expected_buffer(reader->recent, block_of(rows[i]));
		pg::touch_descriptor(buffer);
		pages[i] = buffer > 0 ? static_cast<const char *>(BufferGetPage(buffer)) : nullptr;
		if (pages[i] != nullptr)
			pg::touch(pages[i]); /* its header */
	}
	Size bytes[kMostAnnounced];
	for (uint32 i = 0; i < count; i++)
		if (pages[i] != nullptr)
			pages[i] = row_bytes(pages[i], rows[i].offset, &bytes[i]);
	for (uint32 i = 0; i < count; i++)
		if (pages[i] != nullptr)
			touch_row(pages[i], bytes[i]);
}

} /* namespace vecext::search */
