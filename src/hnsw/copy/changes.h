/*
 * changes.h: tells a copy what changes on pages.
 *
 * A node's rows are copied before its page changes. A filtered search trusts them, and a row that
 * joins a node stops being pending in the same WAL record. New nodes, freed nodes and edges are only
 * noted; refresh.h applies them. A standby learns only which blocks have changed, and afterwards.
 */
#pragma once

#include "hnsw/copy/shared_copy.h"

namespace vecext::hnsw {

extern const ChangeObserver kCopyObserver;

/* For the reader of WAL. `mark` is 0 or kBlockSlotsChanged. */
void queue_replayed_block(const SharedCopy &copy, BlockNumber block, uint8 mark);

/* For the holder of kGraphLock: empties the queue, and notes all nodes of its blocks as changed. */
void take_replayed_blocks(const SharedCopy &copy);

} /* namespace vecext::hnsw */
