/*
 * keeper.h: the launcher's duty (src/workers) that makes, holds and frees the segments of all copies.
 *
 * It begins when a copy is requested, and ends when there is none. If the launcher is stopped, all copies are dropped.
 * On a standby the keeper also reads the WAL that was replayed (replay.h).
 */
#pragma once

#include "hnsw/copy/directory.h"

namespace vecext::hnsw {

/* In _PG_init. */
void define_copy_keeper();

/* Asks for the segment of a wanted copy, and waits for the answer. Then the entry is kBuilding, or
 * absent with a refusal. `bytes` is what the copy is expected to fill. */
void request_segment(const EntryRef &ref, const CopyShape &shape, uint64 bytes);

} /* namespace vecext::hnsw */
