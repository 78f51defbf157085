/*
 * pending_copy.h: pending entries and their values, copied off their pages for a merge.
 */
#pragma once

#include "hnsw/pages/indexed_value.h"
#include "hnsw/pages/page_graph.h"

namespace vecext::hnsw {

/* The entries of a pending page. */
struct PendingCopy {
	PendingPageHeader header;
	BlockNumber next;
	uint32 count;
	PendingEntry *entries;
};

/* An empty copy with room for a page, in the current context. */
PendingCopy make_pending_copy(const IndexFormat &format);

/* False if the block is no pending page. */
bool copy_pending_page(const IndexFormat &format, Relation index, BlockNumber block, PendingCopy *copy);

/* Reads the value of an entry into the current context. False if it is not there any more. */
bool load_pending_value(PageGraph &graph, const PendingEntry &entry, IndexedValue *value);

} /* namespace vecext::hnsw */
