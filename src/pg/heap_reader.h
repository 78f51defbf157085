/*
 * heap_reader.h: reads the rows that an index leads to, as a snapshot sees them.
 *
 * It does the work of table_index_fetch_tuple(), with the same predicate locks. Other table access methods get
 * exactly that call. In a heap it can also prefetch rows, read all rows of a page under one lock, and use a ring.
 *
 * The last page stays pinned. Pins and locks belong to the resource owner, so an error may jump over a reader.
 */
#pragma once

#include "pg/storage/recent_buffers.h"
#include "pg/row_set.h"

extern "C" {
#include "access/heapam.h"
#include "access/tableam.h"
}

namespace vecext::pg {

class HeapReader {
public:
	static constexpr uint32 kPrefetchRows = 16;

	/* The current memory context must last until close(). */
	HeapReader(Relation table, Snapshot snapshot);
	void close();
	void unpin();

	Relation table() const { return table_; }
	Snapshot snapshot() const { return snapshot_; }
	bool is_heap() const { return other_method_ == nullptr; }

	/* A heap of more than `blocks` pages is then read through read_ring(), so that it does not evict everything else. */
	void use_ring_above(BlockNumber blocks);
	BufferAccessStrategy ring() const { return ring_; } /* or null */

	/* Puts the visible version of the HOT chain at `tid` into a slot of the table's kind. False if there is none.
	 * Then *all_dead tells whether the row is dead to everyone. */
	bool fetch(ItemPointerData tid, TupleTableSlot *slot, bool *all_dead = nullptr);

	/* The same where `tid` is the address of the visible version itself. */
	bool fetch_version(ItemPointerData tid, TupleTableSlot *slot);

	/* Asks the kernel for the pages that are not in shared buffers. */
	void read_ahead(std::span<const Row> rows);

	/* Loads the first `bytes` of up to kPrefetchRows rows into the processor's cache. */
	void prefetch(std::span<const Row> rows, Size bytes);

	/* The rest is only for a heap. A tuple is valid while its page is pinned. */

	/* Calls visit(block, buffer, tuples) with the visible versions of ascending rows. No page is locked meanwhile. */
	template <class Visit> void for_each_page(std::span<const Row> rows, Visit visit);

	/* find() is fetch() on the page that is locked. */
	Page lock(BlockNumber block);
	bool find(OffsetNumber offset, HeapTuple tuple, bool *all_dead = nullptr) const;
	void unlock() const { LockBuffer(buffer_, BUFFER_LOCK_UNLOCK); }

private:
	RecentBuffers *recent();
	void pin(BlockNumber block);
	void prune_and_lock(BlockNumber block);

	Relation table_;
	Snapshot snapshot_;
	IndexFetchTableData *other_method_ = nullptr;
	RecentBuffers *recent_ = nullptr;
	BufferAccessStrategy ring_ = nullptr;
	bool trusts_all_visible_; /* whether that flag of a page spares the test of its rows */

	BlockNumber block_ = InvalidBlockNumber;
	Buffer buffer_ = InvalidBuffer;
	Page page_ = nullptr;
};

template <class Visit> void HeapReader::for_each_page(std::span<const Row> rows, Visit visit)
{
	constexpr Size kPrefetchBytes = 1024; /* the processor loads the rest of a longer row by itself */
	HeapTupleData tuples[MaxHeapTuplesPerPage];
	read_ahead(rows);
	for (size_t next = 0, prefetched = 0; next < rows.size();) {
		CHECK_FOR_INTERRUPTS();
		for (; prefetched < Min(next + kPrefetchRows, rows.size()); prefetched += kPrefetchRows)
			prefetch(rows.subspan(prefetched, Min(kPrefetchRows, rows.size() - prefetched)), kPrefetchBytes);
		HeapTuple end = tuples;
		prune_and_lock(block_of(rows[next]));
		for (; next < rows.size() && block_of(rows[next]) == block_; next++)
			end += find(offset_of(rows[next]), end);
		unlock();
		visit(block_, buffer_, std::span(tuples, end));
	}
}

inline Page HeapReader::lock(BlockNumber block)
{
	if (block != block_)
		pin(block);
	LockBuffer(buffer_, BUFFER_LOCK_SHARE);
	check_page_age(table_, page_, snapshot_);
	return page_;
}

inline bool HeapReader::find(OffsetNumber offset, HeapTuple tuple, bool *all_dead) const
{
	if (PageIsAllVisible(page_) && trusts_all_visible_ && offset <= PageGetMaxOffsetNumber(page_)) {
		ItemId item = PageGetItemId(page_, offset);
		if (ItemIdIsNormal(item)) {
			tuple->t_data = reinterpret_cast<HeapTupleHeader>(PageGetItem(page_, item));
			tuple->t_len = ItemIdGetLength(item);
			tuple->t_tableOid = RelationGetRelid(table_);
			ItemPointerSet(&tuple->t_self, block_, offset);
			if (!HeapTupleHeaderIsHeapOnly(tuple->t_data))
				return true;
		}
	}
	ItemPointerData tid;
	ItemPointerSet(&tid, block_, offset);
	return heap_hot_search_buffer(&tid, table_, buffer_, snapshot_, tuple, all_dead, true);
}

} /* namespace vecext::pg */
