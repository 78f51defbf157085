/*
 * read_ahead.h: overlapping the reads of pages that a search will need.
 *
 * Finding out which pages those are costs time, and in memory that is wasted. So callers ask
 * RecentReads first. Everything here is a hint, and no result depends on it.
 */
#pragma once

#include <span>

#include "pg/compat.h"

namespace vecext::pg {

/* Each loop that reads ahead keeps one of these for the backend's life, because loops differ in how often they ask. */
class RecentReads {
public:
	/* Whether this backend had to read a page into a buffer during the last few dozen calls. Always false
	 * with effective_io_concurrency = 0. */
	bool any();

private:
	int64 reads_seen_ = 0;
	uint32 calls_left_ = 0;
};

/* How often this backend has asked for a page. */
int64 buffers_used();

/* A ring of buffers for pages that are seldom needed again in time, so that they do not evict an index.
 * The backend keeps it for its life. */
BufferAccessStrategy read_ring();

/* The most blocks for read_ahead(). */
constexpr uint32 kMostReadAhead = 128;

/* Reads existing blocks together: by a read stream where PostgreSQL has one that overlaps reads, else by
 * advice to the kernel. Sorts `blocks`, which may have repetitions. Keeps no pin. */
void read_ahead(Relation relation, std::span<BlockNumber> blocks, BufferAccessStrategy ring);

} /* namespace vecext::pg */
