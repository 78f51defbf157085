/*
 * merge.h: turns pending rows into segments, and small segments into larger ones.
 *
 * A merge writes its segment on pages that no reader knows. One change of the metapage then puts
 * it in the place of its inputs. An error or a crash before that leaves the index as it was.
 *
 * The caller holds kWriterLock exclusively. Merges end early on an almost full disk (pages/merge_room.h).
 */
#pragma once

#include "inverted/write/merge_policy.h"

namespace vecext::inverted {

/* Flushes the rows that are pending at the call. Returns how many it moved, without removed ones. Dense
 * vectors stay pending until there are enough for a centre. */
uint64 flush_pending(Relation index);

/* Merges segments until the goal is reached. That can take long, so it also flushes the rows that
 * arrive meanwhile. It calls `on_progress` regularly, which may raise an error or end the process. */
void compact_segments(Relation index, CompactionGoal goal, void (*on_progress)(Relation) = nullptr);

} /* namespace vecext::inverted */
