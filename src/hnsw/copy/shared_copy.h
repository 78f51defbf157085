/*
 * shared_copy.h: a copy as this process has it attached, and what lies in its segment:
 *
 *   CopyHeader | a mark for each node id | the stack of changed nodes | a standby's tables | the packed graph
 *
 * Everything but the packed graph's records and the queue of replayed blocks belongs to the holder of kGraphLock.
 */
#pragma once

#include "hnsw/copy/directory.h"
#include "vecext/platform.h"
#include "hnsw/pages/pages.h"

namespace vecext::hnsw {

/* Bits of a node's mark. */
constexpr uint8 kNodeStacked = 1;  /* its edges may have changed */
constexpr uint8 kNodeReplaced = 2; /* its slot was filled or freed */
constexpr uint8 kNodeReplayed = 4; /* replay changed its page; kNodeReplaced is only a suspicion then */

/* Bits of a block's mark. */
constexpr uint8 kBlockQueued = 1;
constexpr uint8 kBlockSlotsChanged = 2; /* a slot may have been filled or freed */

struct CopyHeader {
	packed::State graph;
	bool begun; /* the builder has set the next two and the stamp; from then on changes are noted */
	IndexFormat format;
	uint32 centre_version;
	BlockNumber next_block; /* whose nodes the builder is to add; invalid once all are added */
	uint32 last_linked;     /* the record up to which the builder has linked them */
	uint32 changed_count;
	std::atomic<uint64> filled_bytes, huge_bytes;
	uint32 extents; /* that fill_copy() has filled */
	/* On a standby: the blocks that were ever put into the queue, taken from it, and applied. */
	std::atomic<uint64> queued, taken, applied;
};
static_assert(sizeof(CopyHeader) <= platform::kSegmentHeaderBytes);

/* A standby's tables. The reader of WAL fills the queue, and the holder of kGraphLock empties it. */
struct ReplayTables {
	uint32 blocks;
	uint64 *fingerprints; /* of each record's level and vector */
	uint32 *queue;        /* a ring of `blocks` places; a block's mark keeps it from being there twice */
	std::atomic<uint8> *block_marks;
};

struct SharedCopy {
	EntryRef ref;
	platform::Segment segment;
	CopyHeader *header;
	uint8 *marks;
	uint32 *changed;
	ReplayTables replay;
	packed::Graph graph;
	bool is_sparse;

	bool follows_replay() const { return replay.blocks != 0; }
	CopyShape shape() const { return {graph.shape, replay.blocks, false, is_sparse}; }
};

uint64 segment_bytes(const CopyShape &shape);

/* The memory that a copy takes with its first `records` records. */
uint64 copy_bytes(const CopyShape &shape, uint32 records);

/* Makes huge pages for a new record, and counts its memory in the header. The caller has reserved copy_bytes(). */
void fill_copy(const SharedCopy &copy, uint32 record);

/* The copies that a process has attached. Nothing here raises an error. */
class AttachedCopies {
public:
	/* The entry's copy if it is being built or ready, else null. It drops a copy that cannot be attached, and
	 * a standby's copy after the promotion. The pointer is valid until the next call of either function. */
	const SharedCopy *find(const EntryRef &ref);
	void detach_dropped();

private:
	SharedCopy copies_[kMostCopies]; /* by the number of their entry */
	uint32 drops_seen_;
	bool was_used_;
};

/* AttachedCopies::find() for searches and writers. The pointer does not last across SQL that a user wrote,
 * or beyond its transaction. */
const SharedCopy *find_copy(const EntryRef &ref);
const SharedCopy *find_copy(Relation index);

/* AttachedCopies::find() for the reader of WAL. It leaves the pointer of find_copy() valid. */
const SharedCopy *find_copy_to_notify(const EntryRef &ref);

/* Ends the pointers of both. A dropped copy's segment and its header exist until every process has done this. */
void detach_dropped_copies();

} /* namespace vecext::hnsw */
