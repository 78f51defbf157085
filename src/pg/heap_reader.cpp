/*
 * heap_reader.cpp: see heap_reader.h.
 */
#include <algorithm>

#include "pg/heap_reader.h"

extern "C" {
#include "access/xact.h"
}

#include "pg/read_ahead.h"

namespace vecext::pg {

HeapReader::HeapReader(Relation table, Snapshot snapshot)
	: table_(table), snapshot_(snapshot),
	  trusts_all_visible_(!snapshot->takenDuringRecovery && !IsolationIsSerializable() && !snapshots_expire())
{
	if (!pg::is_heap(table))
		other_method_ = table_index_fetch_begin(table);
}

void HeapReader::close()
{
	unpin();
	if (!is_heap())
		table_index_fetch_end(other_method_);
}

void HeapReader::unpin()
{
	if (!is_heap())
		table_index_fetch_reset(other_method_);
	else if (BufferIsValid(buffer_))
		ReleaseBuffer(buffer_);
	buffer_ = InvalidBuffer;
	block_ = InvalidBlockNumber;
}

void HeapReader::use_ring_above(BlockNumber blocks)
{
	if (is_heap() && RelationGetNumberOfBlocks(table_) > blocks)
		ring_ = read_ring();
}

bool HeapReader::fetch(ItemPointerData tid, TupleTableSlot *slot, bool *all_dead)
{
	if (all_dead != nullptr)
		*all_dead = false;
	if (!is_heap()) {
		bool call_again = false;
		return table_index_fetch_tuple(other_method_, &tid, snapshot_, slot, &call_again, all_dead);
	}
	HeapTuple tuple = &reinterpret_cast<BufferHeapTupleTableSlot *>(slot)->base.tupdata;
	prune_and_lock(ItemPointerGetBlockNumber(&tid));
	const bool found = find(ItemPointerGetOffsetNumber(&tid), tuple, all_dead);
	unlock();
	if (found)
		ExecStoreBufferHeapTuple(tuple, slot, buffer_);
	return found;
}

/* Most versions are also the head of their chain. */
bool HeapReader::fetch_version(ItemPointerData tid, TupleTableSlot *slot)
{
	return (is_heap() && fetch(tid, slot)) || table_tuple_fetch_row_version(table_, &tid, snapshot_, slot);
}

void HeapReader::read_ahead(std::span<const Row> rows)
{
	if (!is_heap())
		return;
	RecentBuffers *map = recent();
	BlockNumber block = InvalidBlockNumber;
	for (const Row row : rows) {
		if (block_of(row) == block)
			continue;
		block = block_of(row);
		if (!seems_buffered(map, block))
			expect_page(map, block, PrefetchBuffer(table_, MAIN_FORKNUM, block).recent_buffer);
	}
}

/* Each loop takes one step for all rows, so that their waits for memory overlap. The pages are not pinned, so their
 * line pointers may hold anything. */
void HeapReader::prefetch(std::span<const Row> rows, Size bytes)
{
	Assert(rows.size() <= kPrefetchRows);
	if (!is_heap())
		return;
	const RecentBuffers *map = recent();
	struct Place {
		const char *page;
		ItemIdData item;
	} places[kPrefetchRows], *end = places;
	BlockNumber block = InvalidBlockNumber;
	Page page = nullptr;
	for (const Row row : rows) {
		if (block_of(row) != block) {
			const Buffer buffer = expected_buffer(map, block_of(row));
			if (buffer <= 0)
				continue;
			block = block_of(row);
			page = BufferGetPage(buffer);
			touch_descriptor(buffer);
			touch(page);
		}
		*end++ = {page, *PageGetItemId(page, offset_of(row))};
	}
	for (const Place &place : std::span(places, end))
		touch(place.page + place.item.lp_off % BLCKSZ);
	if (bytes <= kCacheLine)
		return;
	for (const auto &[start, item] : std::span(places, end)) {
		const Size last = std::min<Size>(item.lp_off + std::min<Size>(item.lp_len, bytes), BLCKSZ);
		for (Size line = TYPEALIGN(kCacheLine, item.lp_off + 1); line < last; line += kCacheLine)
			touch(start + line);
	}
}

/* The map of a large table takes megabytes, and a reader with a ring may never need it. */
inline RecentBuffers *HeapReader::recent()
{
	if (unlikely(recent_ == nullptr))
		recent_ = recent_buffers(table_);
	return recent_;
}

void HeapReader::pin(BlockNumber block)
{
	if (BufferIsValid(buffer_))
		ReleaseBuffer(std::exchange(buffer_, InvalidBuffer));
	buffer_ = ring_ != nullptr ? ReadBufferExtended(table_, MAIN_FORKNUM, block, RBM_NORMAL, ring_)
							   : pin_page(table_, recent(), block);
	block_ = block;
	page_ = BufferGetPage(buffer_);
}

/* Pruning would dirty the buffers of a ring, which could then not be reused. */
void HeapReader::prune_and_lock(BlockNumber block)
{
	if (block != block_ && ring_ == nullptr) {
		pin(block);
		heap_page_prune_opt(table_, buffer_);
	}
	lock(block);
}

} /* namespace vecext::pg */
