/*
 * buffer_pool.cpp: see buffer_pool.h.
 */
#include <bit>

#include "pg/storage/buffer_pool.h"

extern "C" {
#include "storage/buf_internals.h"
}

#include "pg/storage/shortcuts.h"

namespace vecext::pg {

namespace {

/* The members of a tag have other names in each version, but the same places. */
static_assert(sizeof(BufferTag) == sizeof(FilePage) && offsetof(BufferTag, forkNum) == offsetof(FilePage, fork) &&
			  offsetof(BufferTag, blockNum) == offsetof(FilePage, block));

/* False if the buffer holds another page by now. */
bool set_usage_count(BufferDesc *descriptor, const FilePage &page, uint32 count)
{
	uint32 state = LockBufHdr(descriptor);
	const bool holds_it = (state & BM_VALID) != 0 && memcmp(&descriptor->tag, &page, sizeof page) == 0;
	if (holds_it)
		state = (state & ~BUF_USAGECOUNT_MASK) | count * BUF_USAGECOUNT_ONE;
	UnlockBufHdr(descriptor, state);
	return holds_it;
}

} /* namespace */

FilePage page_in_buffer(Buffer buffer)
{
	return std::bit_cast<FilePage>(GetBufferDescriptor(buffer - 1)->tag);
}

bool is_buffered(const FilePage &page)
{
	auto tag = std::bit_cast<BufferTag>(page);
	const uint32 hash = BufTableHashCode(&tag);
	LWLock *partition = BufMappingPartitionLock(hash);
	LWLockAcquire(partition, LW_SHARED);
	const bool found = BufTableLookup(&tag, hash) >= 0;
	LWLockRelease(partition);
	return found;
}

void evict_last(Buffer buffer, const FilePage &page)
{
	if (storage_shortcuts)
		set_usage_count(GetBufferDescriptor(buffer - 1), page, BM_MAX_USAGE_COUNT);
}

/* The free list may hold valid and dirty buffers. Whoever takes one treats it like a victim of the
 * clock, and passes over it if it is pinned or was used since. */
void evict_first(Buffer buffer, const FilePage &page)
{
	BufferDesc *descriptor = GetBufferDescriptor(buffer - 1);
	if (storage_shortcuts && set_usage_count(descriptor, page, 0))
		StrategyFreeBuffer(descriptor);
}

bool has_free_buffers()
{
	return have_free_buffer();
}

uint64 clock_position()
{
	uint32 rounds = 0;
	const int hand = StrategySyncStart(&rounds, nullptr);
	return static_cast<uint64>(rounds) * NBuffers + hand;
}

} /* namespace vecext::pg */
