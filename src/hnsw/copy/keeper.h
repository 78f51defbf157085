/*
 * keeper.h: the background worker that makes, holds and frees the segments of all copies.
 *
 * It is started when a copy is requested, and ends when there is none. It belongs to no database.
 * If it is stopped, all copies are dropped. On a standby it also reads the WAL that was replayed (replay.h).
 */
#pragma once

#include "hnsw/copy/directory.h"

namespace vecext::hnsw {

/* Asks for the segment of a wanted copy, and waits for the answer. Then the entry is kBuilding, or
 * absent with a refusal. `bytes` is what the copy is expected to fill. */
void request_segment(const EntryRef &ref, const CopyShape &shape, uint64 bytes);

} /* namespace vecext::hnsw */
