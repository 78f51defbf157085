/*
 * removed_rows.cpp: see removed_rows.h.
 */
#include <algorithm>

#include "inverted/search/removed_rows.h"

namespace vecext::inverted {

namespace {

/* PostgreSQL frees rd_amcache as one chunk, so the sets follow this. */
struct RemovedCache {
	struct Slot {
		uint64 number;
		uint32 dead; /* of the segment when `rows` was filled; 0 until then */
		OmittedRows rows;
	};
	Slot slots[kMaxSegments];
};

RemovedCache::Slot *cached_slot(Relation index, const Segment &segment)
{
	auto *cache = static_cast<RemovedCache *>(index->rd_amcache);
	if (cache == nullptr)
		return nullptr;
	auto *slot = std::ranges::find(cache->slots, segment.number, &RemovedCache::Slot::number);
	return slot != std::end(cache->slots) && slot->rows.set != nullptr ? slot : nullptr;
}

void renew_removed_cache(Relation index, const MetaPage &meta)
{
	Size words = 0;
	for (const Segment &segment : meta.segments.all())
		words += segment.dead > 0 ? postings::document_set_words(segment) : 0;
	auto *cache = static_cast<RemovedCache *>(MemoryContextAllocExtended(
		index->rd_indexcxt, sizeof(RemovedCache) + words * sizeof(uint64_t), MCXT_ALLOC_HUGE | MCXT_ALLOC_ZERO));
	auto *set = reinterpret_cast<uint64_t *>(cache + 1);
	RemovedCache::Slot *slot = cache->slots;
	for (const Segment &segment : meta.segments.all())
		if (segment.dead > 0) {
			*slot++ = {segment.number, 0, {set, {}}};
			set += postings::document_set_words(segment);
		}
	if (index->rd_amcache != nullptr)
		pfree(index->rd_amcache);
	index->rd_amcache = cache;
}

} /* namespace */

Status find_removed_rows(Relation index, const MetaPage &meta, const Segment &segment, OmittedRows *rows)
{
	*rows = {};
	if (segment.dead == 0)
		return Status::ok();
	if (meta.segments.find(segment.number) != &segment)
		return Status::error(ErrorKind::kCorruption, "the number of a segment is not unique");
	if (cached_slot(index, segment) == nullptr)
		renew_removed_cache(index, meta);
	RemovedCache::Slot &slot = *cached_slot(index, segment);
	if (slot.dead != segment.dead) {
		/* Removed rows never come back, so the old bits can stay. */
		slot.dead = 0;
		slot.rows.totals = {};
		SegmentReader reader(index, meta);
		if (Status status = find_omitted_rows(
				reader, segment, [](postings::RowEntry entry) { return entry.is_removed(); }, &slot.rows);
			!status.is_ok())
			return status;
		slot.dead = segment.dead;
	}
	*rows = slot.rows;
	return Status::ok();
}

} /* namespace vecext::inverted */
