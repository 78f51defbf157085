/*
 * pending_append.h: how rows enter the pending segment.
 *
 * A backend appends to the last page of the chain. If it often finds that page busy, it adds a *private* page instead.
 * All entries of that page are reserved at once, and look like dead rows until the backend fills them. So writers do
 * not queue for one page, and the chain has the same format for all readers and merges.
 *
 * Invariant: a reserved entry is filled only while its page is behind the head of the chain. A merge reads the head
 * once more before it drops it, so it sees every row.
 */
#pragma once

#include "hnsw/pages/index_handle.h"
#include "hnsw/pages/indexed_value.h"

namespace vecext::hnsw {

/* Returns the number of pending entries up to the new one. */
uint64 append_pending(Relation index, const IndexHandle *handle, const RowId &row, const IndexedValue &value);

} /* namespace vecext::hnsw */
