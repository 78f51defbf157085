/*
 * merge_pages.h: the steps of a merge, from one entry to one pending page. The caller holds kGraphLock.
 */
#pragma once

#include "hnsw/write/graph_insert.h"
#include "hnsw/write/lookahead.h"

namespace vecext::hnsw {

struct Merge {
	Relation index;
	const IndexHandle *handle;
	MemoryContext context;
	MemoryContext row_context; /* reset for each row */
	EdgeWriter writer;
	Lookahead *lookahead; /* null without helpers */
	PendingCopy page;     /* that merge_page() read last */
	ValueRef *refs;       /* room for those of a page */
	uint64 merged;
	uint64 new_nodes;
	uint64 max_rows;
	TimestampTz until;
	bool lacks_codes; /* there was nothing to learn them from: only entries of dead rows leave the chain */
	bool postponed;   /* rows that lie among nodes which VACUUM is about to free */
};

inline bool is_waiting(const PendingEntry &entry)
{
	return entry.state == PendingState::kPending || entry.state == PendingState::kWritten;
}

/* The value of an entry, valid until the next call. Raises an error if it is missing. */
IndexedValue value_to_merge(Merge &merge, const PendingEntry &entry, const PendingSource &source);

/* Puts entry `i` of a page into the graph. False when the row has to wait. */
bool merge_entry(Merge &merge, BlockNumber block, const PendingCopy &copy, uint32 i);

/* Marks all entries below `count` that are in the graph now as merged: from here
 * on scans find them through the graph only. */
void mark_merged(Merge &merge, BlockNumber block, uint32 count);

/* Merges one page, and takes it out of the chain. False when there is no more to do. */
bool merge_page(Merge &merge, BlockNumber block);

} /* namespace vecext::hnsw */
