/*
 * replay.h: tells the copies of a standby which blocks replay has changed.
 *
 * Redo of generic WAL calls no code of ours. So the keeper reads the WAL behind replay, and a search reads
 * what little has come since. One process reads at a time, for all copies, and nobody waits for it.
 * If the WAL cannot be read or the timeline changes, all copies are dropped. That is no error.
 */
#pragma once

#include "hnsw/copy/shared_copy.h"

namespace vecext::hnsw {

/* For the keeper: reads a portion. True if it should call again at once. Does nothing on a primary. */
bool read_replayed_wal();

/* Whether the copy equals the pages, including every change that the caller has seen on any page. */
bool is_level_with_replay(const SharedCopy &copy);

/* The blocks that are known to have changed and are not applied yet. */
uint64 replay_backlog(const SharedCopy &copy);

} /* namespace vecext::hnsw */
