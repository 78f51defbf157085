/*
 * policy_main.cpp: runs the merge policy on lists of segments, at sizes that no test table reaches.
 *
 * usage: policy compacting|neglected|claimed [dense]
 * Prints the most segments at any time, and how often a row was written.
 */
#include <algorithm>
#include <iostream>
#include <string_view>

#include "inverted/write/merge_policy.h"

using namespace vecext::inverted;

namespace {

constexpr uint32 kFlushes = 10000, kRowsPerFlush = 1000, kDenseRowsPerFlush = 4096, kRowsPerIndexPage = 24;

struct Simulation {
	SegmentList segments = {};
	uint64 numbers = 0, most = 0, written = 0;

	void merge(const SegmentList &inputs, uint32 rows)
	{
		SegmentList kept = {};
		for (const Segment &segment : segments.all())
			if (inputs.find(segment.number) == nullptr)
				kept.entries[kept.count++] = segment;
			else
				rows += segment.documents;
		if (kept.count == kMaxSegments)
			abort();
		Segment &merged = kept.entries[kept.count++];
		merged.number = ++numbers;
		merged.documents = rows;
		merged.pages = rows / kRowsPerIndexPage;
		segments = kept;
		most = std::max(most, segments.count);
		written += rows;
	}
};

} /* namespace */

int main(int argc, char **argv)
{
	const std::string_view mode = argc > 1 ? argv[1] : "";
	const ValueKind kind = argc > 2 ? ValueKind::kDense : ValueKind::kSparse;
	const uint32 rows = is_dense(kind) ? kDenseRowsPerFlush : kRowsPerFlush;
	Simulation index;
	SegmentList claimed = {};
	for (uint32 flush = 0; flush < kFlushes; flush++) {
		index.merge(choose_for_flush(index.segments, claimed, rows, kind), rows);
		const SegmentList due = choose_for_compaction(index.segments, CompactionGoal::kKeepPace, kind);
		if (mode == "compacting" && due.count > 0)
			index.merge(due, 0);
		if (mode == "claimed" && flush == kFlushes / 2)
			claimed = choose_for_compaction(index.segments, CompactionGoal::kOneSegment, kind);
	}
	for (const Segment &segment : claimed.all())
		if (index.segments.find(segment.number) == nullptr)
			abort();
	std::cout << index.most << ' ' << static_cast<double>(index.written) / kFlushes / rows << '\n';
}
