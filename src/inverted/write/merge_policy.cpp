/*
 * merge_policy.cpp: see merge_policy.h.
 */
#include <algorithm>

#include "inverted/write/merge_policy.h"

#include "vecext/ivf/build.h"

namespace vecext::inverted {

namespace {

/* A segment is rewritten when more than one row in so many is dead. */
constexpr uint32 kRowsPerDeadRow = 5;
/* A flush of dense vectors takes only the segments that smaller flushes than usual have left. */
constexpr uint32 kLeastKeptRows = 1024;

struct MergeGroup {
	ValueKind kind;
	SegmentList list = {};
	uint64 rows = 0, pages = 0;

	bool has_room(const Segment &segment) const
	{
		return list.count < kMaxSegments - 1 &&
			   rows + live_rows(segment) <= (is_dense(kind) ? ivf::kFullSegmentRows : postings::kMaxDocuments);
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
		return list.count > 1 ||
			   only.dead > (goal != CompactionGoal::kOneSegment ? only.documents / kRowsPerDeadRow : 0);
	}
};

SegmentList smallest_first(SegmentList list)
{
	std::sort(list.entries, list.entries + list.count, [](const Segment &a, const Segment &b) {
		return live_rows(a) != live_rows(b) ? live_rows(a) < live_rows(b) : a.number < b.number;
	});
	return list;
}

/* The most of the smallest segments that grow enough by their merge. */
SegmentList choose_similar(const SegmentList &sorted, ValueKind kind)
{
	constexpr double kLeastGrowth = 3.5, kLeastGrowthWhenFull = 1.5;
	MergeGroup group = {kind}, best = {kind};
	for (const Segment &segment : sorted.all()) {
		if (!group.has_room(segment))
			break;
		group.add(segment);
		const double growth = group.rows > ivf::kFullSegmentRows * 3 / 4 ? kLeastGrowthWhenFull : kLeastGrowth;
		if (static_cast<double>(group.rows) >= growth * live_rows(segment))
			best = group.list.count > 1 ? group : best;
	}
	return best.list;
}

} /* namespace */

SegmentList choose_for_flush(const SegmentList &segments, const SegmentList &claimed, uint64 rows, ValueKind kind,
							 uint64 most_pages)
{
	const SegmentList sorted = smallest_first(segments);
	MergeGroup group = {kind};
	group.rows = rows;
	for (const Segment &segment : sorted.all()) {
		const bool needs_slot = segments.count == kMaxSegments && group.list.count == 0;
		const bool is_cheap = group.attracts(segment) && group.pages + segment.pages <= most_pages &&
							  (!is_dense(kind) || live_rows(segment) < kLeastKeptRows);
		if (claimed.find(segment.number) == nullptr && (needs_slot || is_cheap))
			group.add(segment);
	}
	return group.list;
}

SegmentList choose_for_compaction(const SegmentList &segments, CompactionGoal goal, ValueKind kind)
{
	const SegmentList sorted = smallest_first(segments);
	/* It is rewritten alone, so that the next merge can reuse its pages. NULLs take hardly any of them. */
	for (const Segment &segment : sorted.all())
		if (is_dense(kind) && segment.dead > (segment.documents - segment.nulls) / kRowsPerDeadRow)
			return {1, {segment}};
	if (goal == CompactionGoal::kDropDead)
		return {};
	if (goal == CompactionGoal::kKeepPace && is_dense(kind))
		return choose_similar(sorted, kind);
	MergeGroup group = {kind};
	for (const Segment &segment : sorted.all()) {
		if (!group.has_room(segment) || (goal != CompactionGoal::kOneSegment && !group.attracts(segment))) {
			if (group.is_worthwhile(goal))
				break;
			group = {kind};
		}
		group.add(segment);
	}
	return group.is_worthwhile(goal) ? group.list : SegmentList{};
}

SegmentList choose_former(const SegmentList &segments, const MetaPage &meta)
{
	MergeGroup group = {meta.kind()};
	for (const Segment &segment : segments.all())
		if (meta.has_former_codes(segment) && (group.list.count == 0 || group.has_room(segment)))
			group.add(segment);
	return group.list;
}

} /* namespace vecext::inverted */
