/*
 * huge_buffers.cpp: see huge_buffers.h.
 */
#include "pg/storage/huge_buffers.h"

extern "C" {
#include "storage/bufmgr.h"
#include "storage/pg_shmem.h"
#include "utils/timestamp.h"
}

#include "pg/storage/buffer_pool.h"
#include "pg/storage/shortcuts.h"
#include "vecext/platform.h"

namespace vecext::pg {

namespace {

/* The whole extents among the buffers. Children inherit this from the postmaster. */
struct {
	Size first, end; /* offsets from BufferBlocks */
} huge_extents;

/* PostgreSQL hands out new buffers in their order. So all before the last one with a page have been used. */
Size end_of_used_extents(Size from)
{
	Size end = huge_extents.end;
	while (end > from && page_in_buffer(static_cast<Buffer>((end - 1) / BLCKSZ + 1)).file.number == InvalidOid)
		end -= platform::kExtentBytes;
	return end;
}

} /* namespace */

void prepare_huge_buffers()
{
	const Size all = static_cast<Size>(NBuffers) * BLCKSZ;
	const Size lead = Min(-reinterpret_cast<uintptr_t>(BufferBlocks) % platform::kExtentBytes, all);
	const Size bytes = (all - lead) / platform::kExtentBytes * platform::kExtentBytes;
	const bool is_wanted =
		IsPostmasterEnvironment && !IsUnderPostmaster && huge_pages == HUGE_PAGES_TRY && storage_shortcuts && bytes > 0;
	const bool is_aligned =
		is_wanted && platform::realign_extents(reinterpret_cast<std::byte *>(BufferBlocks + lead), bytes);
	huge_extents = {lead, is_aligned ? lead + bytes : lead};
}

/* The kernel refuses if it is too old or has no free huge page. Finding one can take it long, so tries are rare. */
bool convert_used_buffers()
{
	constexpr int kExtentsAtOnce = 8, kMillisecondsBetweenLooks = 1000, kMillisecondsAfterRefusal = 60000;
	static TimestampTz next_look;
	Size &next = huge_extents.first;
	if (next == huge_extents.end || GetCurrentTimestamp() < next_look)
		return false;
	const Size end = end_of_used_extents(next);
	for (int i = 0; i < kExtentsAtOnce; i++, next += platform::kExtentBytes)
		if (next == end || !platform::fill_extent(reinterpret_cast<std::byte *>(BufferBlocks + next))) {
			next_look = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), next == end ? kMillisecondsBetweenLooks
																					   : kMillisecondsAfterRefusal);
			return false;
		}
	return true;
}

} /* namespace vecext::pg */
