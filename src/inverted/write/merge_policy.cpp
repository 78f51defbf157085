/*
 * merge_policy.cpp: see merge_policy.h.
 */
#include <algorithm>

#include "inverted/write/merge_policy.h"

namespace vecext::inverted {

namespace {

/* Insertions may have to flush, and nothing else is flushed meanwhile. So a flush stays short. */
constexpr uint64 kMostFlushPages = 1024;
/* A segment is rewritten when more than one row in so many is dead. */
constexpr uint32 kRowsPerDeadRow = 5;

struct MergeGroup {
	SegmentList list = {};
	uint64 rows = 0, pages = 0;

	bool has_room(const Segment &segment) const
	{
		return list.count < kMaxSegments - 1 && rows + live_rows(segment) <= postings::kMaxDocuments;
	}
	bool attracts(const Segment &segment) const { return live_rows(segment) <= 2 * rows; }
	void add(const Segment &segment)
	{
		list.entries[list.count++] = segment;
		rows += live_rows(segment);
		pages += segment.pages;
	}
	bool is_worthwhile(CompactionGoal goal) const
	{
		const Segment &only = list.entries[0];
		return list.count > 1 || only.dead > (goal == CompactionGoal::kBalance ? only.documents / kRowsPerDeadRow : 0);
	}
};

SegmentList smallest_first(SegmentList list)
{
	std::sort(list.entries, list.entries + list.count, [](const Segment &a, const Segment &b) {
		return live_rows(a) != live_rows(b) ? live_rows(a) < live_rows(b) : a.number < b.number;
	});
	return list;
}

} /* namespace */

SegmentList choose_for_flush(const SegmentList &segments, const SegmentList &claimed, uint64 rows)
{
	const SegmentList sorted = smallest_first(segments);
	MergeGroup group;
	group.rows = rows;
	for (const Segment &segment : sorted.all()) {
		const bool needs_slot = segments.count == kMaxSegments && group.list.count == 0;
		const bool is_cheap = group.attracts(segment) && group.pages + segment.pages <= kMostFlushPages;
		if (claimed.find(segment.number) == nullptr && (needs_slot || is_cheap))
			group.add(segment);
	}
	return group.list;
}

SegmentList choose_for_compaction(const SegmentList &segments, CompactionGoal goal)
{
	const SegmentList sorted = smallest_first(segments);
	MergeGroup group;
	for (const Segment &segment : sorted.all()) {
		if (!group.has_room(segment) || (goal == CompactionGoal::kBalance && !group.attracts(segment))) {
			if (group.is_worthwhile(goal))
				break;
			group = {};
		}
		group.add(segment);
	}
	return group.is_worthwhile(goal) ? group.list : SegmentList{};
}

} /* namespace vecext::inverted */
