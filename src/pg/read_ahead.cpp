/*
 * read_ahead.cpp: see read_ahead.h.
 */
#include <algorithm>

#include "pg/read_ahead.h"

extern "C" {
#include "executor/instrument.h"
#include "utils/memutils.h"
}

namespace vecext::pg {

bool RecentReads::any()
{
	constexpr uint32 kCalls = 48;
	const int64 reads = pgBufferUsage.shared_blks_read + pgBufferUsage.local_blks_read;
	if (reads != reads_seen_) {
		reads_seen_ = reads;
		calls_left_ = kCalls;
	}
	if (calls_left_ == 0)
		return false;
	calls_left_--;
	return effective_io_concurrency > 0;
}

int64 buffers_used()
{
	return pgBufferUsage.shared_blks_hit + pgBufferUsage.shared_blks_read + pgBufferUsage.local_blks_hit +
		   pgBufferUsage.local_blks_read;
}

BufferAccessStrategy read_ring()
{
	static BufferAccessStrategy ring = nullptr;
	if (ring == nullptr) {
		MemoryContext caller = MemoryContextSwitchTo(TopMemoryContext);
		ring = make_read_ring(2 * kMostReadAhead); /* for rows of a table, and then their TOAST */
		MemoryContextSwitchTo(caller);
	}
	return ring;
}

void read_ahead(Relation relation, std::span<BlockNumber> blocks, BufferAccessStrategy ring)
{
	std::ranges::sort(blocks);
	blocks = blocks.first(blocks.size() - std::ranges::unique(blocks).size());
	if (blocks.size() < 2 || read_by_stream(relation, blocks.data(), blocks.size(), ring))
		return;
	for (const BlockNumber block : blocks)
		PrefetchBuffer(relation, MAIN_FORKNUM, block);
}

} /* namespace vecext::pg */
