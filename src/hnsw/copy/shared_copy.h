/*
 * shared_copy.h: a copy as this process has it attached, and what lies in its segment:
 *
 *   CopyHeader | a mark for each node id | the stack of changed nodes | the packed graph
 *
 * Everything but the packed graph's records belongs to the holder of kGraphLock.
 */
#pragma once

#include "hnsw/copy/directory.h"
#include "hnsw/copy/segment.h"
#include "hnsw/pages/pages.h"

namespace vecext::hnsw {

/* Bits of a node's mark. */
constexpr uint8 kNodeStacked = 1;  /* its edges may have changed */
constexpr uint8 kNodeReplaced = 2; /* its slot was filled or freed */

struct CopyHeader {
	packed::State graph;
	bool begun; /* the builder has set the next two and the stamp; from then on changes are noted */
	IndexFormat format;
	uint32 centre_version;
	BlockNumber next_block; /* whose nodes the builder is to add; invalid once all are added */
	uint32 last_linked;     /* the record up to which the builder has linked them */
	uint32 changed_count;
	std::atomic<uint64> filled_bytes, huge_bytes;
};
static_assert(sizeof(CopyHeader) <= kSegmentHeaderBytes);

struct SharedCopy {
	EntryRef ref;
	Segment segment;
	CopyHeader *header;
	uint8 *marks;
	uint32 *changed;
	packed::Graph graph;
};

/* Bytes of a segment up to the end of the first `records` records, in whole extents. */
uint64 copy_bytes(const packed::Shape &shape, uint32 records);

/* The index's copy if it is being built or ready, else null. A copy that cannot be attached is dropped.
 * Raises no error. The pointer is valid until the next call, so not across SQL that a user wrote. */
const SharedCopy *find_copy(Relation index);

} /* namespace vecext::hnsw */
