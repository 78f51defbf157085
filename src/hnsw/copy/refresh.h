/*
 * refresh.h: brings a copy up to date with the pages. That takes kGraphLock, exclusively.
 *
 * All progress is kept in the copy itself. So an error or a deadline may end the work at any node, and
 * the next holder of the lock goes on. A copy that cannot follow is dropped, which is no error.
 */
#pragma once

#include "hnsw/copy/shared_copy.h"
#include "hnsw/pages/page_graph.h"

extern "C" {
#include "datatype/timestamp.h"
}

namespace vecext::hnsw {

/* Applies the changes noted in the index's copy, if that is ready. A writer must call this, under its
 * lock, before a row is found through the graph alone. */
void refresh_copy(PageGraph &graph);

/* Adds and links the nodes that a copy lacks, and applies its noted changes. True if it is then complete.
 * The caller holds the lock. */
bool complete_copy(PageGraph &graph, const SharedCopy &copy, BufferAccessStrategy strategy, TimestampTz until);

/* Whether a search may use a ready copy now. Always true on a primary. On a standby it applies the last few
 * changes itself if kGraphLock is free; the caller holds neither that nor a buffer lock. */
bool keep_up_with_replay(Relation index, const IndexHandle &handle, const SharedCopy &copy);

} /* namespace vecext::hnsw */
