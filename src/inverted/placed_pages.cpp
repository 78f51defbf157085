/*
 * placed_pages.cpp: the pages that the option `placement` keeps in memory.
 *
 * Of dense vectors, these are the pages of the current segments without their fine codes. The filter has a bit for
 * each such segment, so that the pages of replaced ones are let go.
 */
#include <algorithm>

#include "inverted/access_method.h"

#include "inverted/pages/segment_reader.h"
#include "pg/arena.h"

namespace vecext::inverted {

namespace {

constexpr uint64 kFilterInUse = uint64{1} << 63;

uint64 bit_of_segment(uint64 number)
{
	return uint64{1} << number % 63;
}

} /* namespace */

/* A segment that a merge takes away meanwhile is listed only in part. */
pages::PlacedBlocks list_placed_blocks(Relation index)
{
	const MetaPage meta = read_meta(index);
	if (!is_dense(meta.kind()))
		return {nullptr, RelationGetNumberOfBlocks(index), 0};
	ArenaVector<BlockNumber> blocks;
	blocks.init(pg::context_arena(CurrentMemoryContext), 1);
	SegmentReader reader(index, meta);
	uint64 filter = kFilterInUse;
	for (const Segment &segment : meta.segments.all()) {
		if (const Status status = list_hot_blocks(reader, segment, &blocks);
			!status.is_ok() && !is_outdated(index, meta))
			raise_if_damaged(index, status);
		filter |= bit_of_segment(segment.number);
	}
	std::ranges::sort(blocks);
	const BlockNumber *end = std::ranges::lower_bound(blocks, meta.blocks);
	return {blocks.begin(), static_cast<BlockNumber>(end - blocks.begin()), filter};
}

bool is_placed_page(Page page, uint64 filter)
{
	const PageStamp &stamp = *stamp_of(page);
	return stamp.kind < kMetaPage && stamp.kind != PageKind::kCodes && (filter & bit_of_segment(stamp.number)) != 0;
}

} /* namespace vecext::inverted */
