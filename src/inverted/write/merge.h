/*
 * merge.h: turns pending rows into segments, and small segments into larger ones.
 *
 * A merge writes its segment on pages that no reader knows. One change of the metapage then puts
 * it in the place of its inputs. An error or a crash before that leaves the index as it was.
 *
 * The caller holds kWriterLock exclusively, and for dense vectors some lock on the table.
 *
 * Every merge is optional. One that has no room (merge_size.h) is made
 * smaller or left out. Merges also end early on an almost full disk (pages/merge_room.h).
 */
#pragma once

#include "inverted/write/merge_policy.h"

namespace vecext::inverted {

constexpr uint64 kMostStepPages = 192;

struct MergeRules {
	int report_level = WARNING;     /* of the messages about work that is left out */
	uint64 most_pages = UINT64_MAX; /* that a flush reads, or all compactions of a call together */
	/* A compaction calls it regularly. It may raise an error or end the process. */
	void (*on_progress)(Relation) = nullptr;
};

/* Flushes the rows that are pending at the call. Returns how many it moved, without removed ones. Dense
 * vectors stay pending until there are enough for a centre. */
uint64 flush_pending(Relation index, const MergeRules &rules = {});

/* Flushes only the oldest pending rows, with few small segments. It reads up to kMostStepPages, unless it has to
 * free a slot. */
void flush_step(Relation index, const MergeRules &rules);

/* Merges segments until the goal is reached. That can take long, so it also flushes the rows that
 * arrive meanwhile. It replaces a centre that no longer fits the rows, and then their codes. */
void compact_segments(Relation index, CompactionGoal goal, const MergeRules &rules = {});

} /* namespace vecext::inverted */
