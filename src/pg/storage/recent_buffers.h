/*
 * recent_buffers.h: in which buffer this backend met a page of an index or a heap.
 *
 * Pinning a page so takes no look into the shared table of buffers, which is three
 * waits for memory: ReadRecentBuffer() checks that the page is still there. And where
 * a page is expected, its memory may be touched before it is pinned, so that the
 * waits for several pages are one: whatever is in the buffer by then, nothing but the
 * reading of other bytes of shared memory follows.
 *
 * Entries are hints. All scans of a relation in this backend share its map.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "storage/buf_internals.h"
#include "storage/bufmgr.h"
}

namespace vecext::pg {

/* The step in which the memory of a page is prefetched. */
constexpr Size kCacheLine = 64;

/* Direct-mapped. */
struct RecentBuffers {
	struct Entry {
		BlockNumber block;
		Buffer buffer;
	};
	Entry *entries;
	uint32 mask;
	uint32 full_size = 0, pages_until_grown = 0; /* see grow_recent_buffers() */

	Entry &at(BlockNumber block) const { return entries[block & mask]; }
};

/* The map of a relation in this backend: it will grow to the relation's present size. Null while
 * vecext.storage_shortcuts is off; the functions below accept that. */
RecentBuffers *recent_buffers(Relation relation);

/* Makes the next recent_buffers() look at the size, which it does only now and then. */
void refit_recent_buffers(Relation relation);

/* A map begins small, because clearing a full one would cost a short session more than its search. */
void grow_recent_buffers(RecentBuffers *recent);

/* Where the map, if there is one, says that a page is. */
inline Buffer expected_buffer(const RecentBuffers *recent, BlockNumber block)
{
	if (recent == nullptr)
		return InvalidBuffer;
	const RecentBuffers::Entry &entry = recent->at(block);
	return entry.block == block ? entry.buffer : InvalidBuffer;
}

inline void expect_page(RecentBuffers *recent, BlockNumber block, Buffer buffer)
{
	if (recent == nullptr)
		return;
	if (unlikely(recent->pages_until_grown > 0) && --recent->pages_until_grown == 0)
		grow_recent_buffers(recent);
	recent->at(block) = {block, buffer};
}

/* Raises the usage count of a pinned buffer, which ReadRecentBuffer() does not. Otherwise the pages that are used
 * most would be the first to give way to others. A lost race costs only that one use. */
inline void count_use(Buffer buffer)
{
	if (buffer < 0)
		return;
	BufferDesc *descriptor = GetBufferDescriptor(buffer - 1);
	uint32 state = pg_atomic_read_u32(&descriptor->state);
	if (BUF_STATE_GET_USAGECOUNT(state) < BM_MAX_USAGE_COUNT && (state & BM_LOCKED) == 0)
		pg_atomic_compare_exchange_u32(&descriptor->state, &state, state + BUF_USAGECOUNT_ONE);
}

/* Pins a page, the faster way if it is where the map says. */
inline Buffer pin_page(Relation relation, RecentBuffers *recent, BlockNumber block)
{
	const Buffer expected = expected_buffer(recent, block);
	if (BufferIsValid(expected) && read_recent_buffer(relation, block, expected)) {
		count_use(expected);
		return expected;
	}
	const Buffer buffer = ReadBuffer(relation, block);
	expect_page(recent, block, buffer);
	return buffer;
}

/* Reads memory for the cache's sake. Where the processor has yet to look up where the
 * memory lies, as it has with pages of 4 KB, a prefetch is dropped (by Zen 4) or waits
 * no less; reads are not dropped, and many of them overlap. */
inline void touch(const void *memory)
{
	(void)*static_cast<const volatile uint8 *>(memory);
}

/* Touches what pinning and locking a page touch, if the buffer is a shared one. */
inline void touch_descriptor(Buffer buffer)
{
	if (buffer > 0)
		touch(GetBufferDescriptor(buffer - 1));
}

/* The same by a prefetch. The buffer must be a shared one. */
inline void prefetch_descriptor(Buffer buffer)
{
	__builtin_prefetch(GetBufferDescriptor(buffer - 1), 1);
}

/* Whether a shared buffer has a block of that number. It takes no lock, so the answer is a hint. */
bool seems_to_hold(Buffer buffer, BlockNumber block);

/* The same for the buffer that the map names. */
inline bool seems_buffered(const RecentBuffers *recent, BlockNumber block)
{
	const Buffer expected = expected_buffer(recent, block);
	return expected > 0 && seems_to_hold(expected, block);
}

/* Whether a shared buffer has that page, and has finished reading it. Without a pin it may be gone at once. */
bool holds_page(Buffer buffer, Relation relation, BlockNumber block);

/* Tells without a pin or a lock that a page still is as this backend has read it. Zero bytes match no page. */
struct SeenPage {
	Buffer buffer;
	BlockNumber block;
	XLogRecPtr lsn;
	uint32 uses;

	bool is_unchanged(Relation relation);
};

/* The buffer must be locked. Without WAL, a page never counts as unchanged. */
SeenPage see_page(Relation relation, Buffer buffer);

} /* namespace vecext::pg */
