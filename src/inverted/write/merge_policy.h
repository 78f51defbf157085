/*
 * merge_policy.h: chooses the segments that are merged.
 *
 * A segment joins a merge if it has at most twice as many live rows as the merge has so far. At
 * rest, each segment is therefore more than twice as large as the next smaller one.
 *
 * Dense vectors are clustered anew in each merge. So while rows are inserted, their segments are merged only when the
 * result is about four times as large as the largest.
 */
#pragma once

#include "inverted/pages/pages.h"

namespace vecext::inverted {

/* Nothing else is flushed during a flush, so it stays short. */
constexpr uint64 kMostFlushPages = 1024;

/* The small segments that join `rows` pending rows. Those in `claimed` are left alone. If every
 * slot is in use, it returns at least one segment, however large. */
SegmentList choose_for_flush(const SegmentList &segments, const SegmentList &claimed, uint64 rows, ValueKind kind,
							 uint64 most_pages = kMostFlushPages);

/* From so many segments on, a compaction can wait no longer for a worker or for VACUUM. */
constexpr uint64 kNeglectedSegments = kMaxSegments / 2;

/* The first two concern dense vectors. kDropDead only rewrites segments with many dead rows. kKeepPace is for merges
 * beside insertions, and is kBalance for other kinds. */
enum class CompactionGoal { kDropDead, kKeepPace, kBalance, kOneSegment };

/* Empty if the goal is reached. It never takes all kMaxSegments, so a flush can always make room. */
SegmentList choose_for_compaction(const SegmentList &segments, CompactionGoal goal, ValueKind kind);

/* As many segments with codes of the former centre as one compaction can take. */
SegmentList choose_former(const SegmentList &segments, const MetaPage &meta);

} /* namespace vecext::inverted */
