/*
 * free_pages.cpp: see free_pages.h.
 */
#include "inverted/write/free_pages.h"

extern "C" {
#include "storage/freespace.h"
}

#include "inverted/pages/centre.h"
#include "inverted/pages/segment_reader.h"
#include "pages/free_space.h"
#include "pages/inspect.h"
#include "pg/arena.h"

namespace vecext::inverted {

namespace {

bool is_unused_page(Page page, const MetaPage &meta)
{
	if (PageIsNew(page))
		return true;
	const PageStamp &stamp = *stamp_of(page);
	if (stamp.page_id != kPageId || stamp.kind == kMetaPage)
		return false;
	if (stamp.kind == kPendingPage)
		return stamp.number < meta.retired_head.number;
	if (stamp.number == 0)
		return true;
	if (stamp.number == meta.writing[kFlush] || stamp.number == meta.writing[kCompaction])
		return false;
	if (stamp.kind == kCentrePage)
		return stamp.number != meta.centre.number && stamp.number != meta.former_centre.number;
	return meta.segments.find(stamp.number) == nullptr && meta.retired.find(stamp.number) == nullptr;
}

/* The map may name any page, even one that the caller has locked, so this never waits. */
Buffer lock_unused_page(Relation index, const MetaPage &meta)
{
	constexpr int kMostBusyPages = 4;
	for (int busy = 0; busy < kMostBusyPages;) {
		CHECK_FOR_INTERRUPTS();
		const BlockNumber block = pages::mapped_page(index, BLCKSZ / 2);
		if (block == InvalidBlockNumber)
			break;
		const Buffer buffer = ReadBuffer(index, block);
		if (!ConditionalLockBuffer(buffer)) {
			ReleaseBuffer(buffer);
			busy++;
			continue;
		}
		RecordPageWithFreeSpace(index, block, 0);
		if (is_unused_page(BufferGetPage(buffer), meta))
			return buffer;
		UnlockReleaseBuffer(buffer);
	}
	return pg::extend_index(index);
}

/* Damage among retired pages must not stop all later merges. recover_pages() finds what this misses. */
void list_retired_blocks(Relation index, const MetaPage &meta, ArenaVector<BlockNumber> *blocks)
{
	SegmentReader reader(index, meta);
	for (const Segment &segment : meta.retired.all())
		(void)list_blocks(reader, segment, blocks);
	PGAlignedBlock page;
	for (PendingPlace at = meta.retired_head; at.number < meta.head.number && at.block < meta.blocks; at.number++) {
		CHECK_FOR_INTERRUPTS();
		pages::copy_page(index, at.block, nullptr, page.data);
		blocks->push_back(at.block);
		at.block = stamp_of(page.data)->next;
	}
}

int64 pages_of(const SegmentList &list)
{
	int64 count = 0;
	for (const Segment &segment : list.all())
		count += segment.pages;
	return count;
}

} /* namespace */

/* The image of a blank page is tiny. It also replaces hints that a standby never got, so the
 * next change can be logged as a difference. */
Buffer take_page(Relation index, const MetaPage &meta, uint64 number)
{
	PGAlignedBlock blank;
	init_page(blank.data, kBlankPage, number);
	const Buffer buffer = lock_unused_page(index, meta);
	overwrite_page(index, buffer, blank.data);
	return buffer;
}

void free_retired_pages(Relation index)
{
	const MetaPage before = read_meta(index);
	if (before.retired.count == 0 && before.retired_head.number == before.head.number)
		return;
	ArenaVector<BlockNumber> blocks;
	blocks.init(pg::context_arena(CurrentMemoryContext), 256);
	list_retired_blocks(index, before, &blocks);
	change_meta(index, [](MetaPage &meta) {
		meta.retired.count = 0;
		meta.retired_head = meta.head;
	});
	for (const BlockNumber block : blocks) {
		CHECK_FOR_INTERRUPTS();
		if (block < before.blocks)
			pages::record_free_page(index, block);
	}
	pfree(blocks.begin());
}

/* In this order, a page that an insertion takes meanwhile is counted at least once. */
PageCounts count_pages(Relation index)
{
	PageCounts counts = {};
	counts.all = RelationGetNumberOfBlocks(index);
	for (BlockNumber block = 0; block < counts.all; block++) {
		CHECK_FOR_INTERRUPTS();
		counts.free += GetRecordedFreeSpace(index, block) > 0;
	}
	const MetaPage meta = read_meta(index);
	counts.segments = pages_of(meta.segments) + centre_pages(meta);
	counts.pending = meta.tail.number - meta.head.number + 1;
	counts.retired = pages_of(meta.retired) + (meta.head.number - meta.retired_head.number);
	return counts;
}

void recover_pages(Relation index)
{
	bool interrupted = false;
	change_meta(index, [&](MetaPage &meta) {
		interrupted = meta.writing[kFlush] != 0 || meta.writing[kCompaction] != 0;
		meta.writing[kFlush] = meta.writing[kCompaction] = 0;
	});
	const PageCounts counts = count_pages(index);
	if (!interrupted && counts.unlisted() == 0)
		return;
	const MetaPage meta = read_meta(index);
	BufferAccessStrategy strategy = GetAccessStrategy(BAS_BULKREAD);
	PGAlignedBlock page;
	for (BlockNumber block = 0; block < counts.all; block++) {
		pg::vacuum_delay();
		pages::copy_page(index, block, strategy, page.data);
		RecordPageWithFreeSpace(index, block, is_unused_page(page.data, meta) ? BLCKSZ - 1 : 0);
	}
	FreeAccessStrategy(strategy);
	FreeSpaceMapVacuum(index);
}

void recover_pages_for_merge(Relation index, uint64 written)
{
	constexpr uint64 kBlocksPerWritten = 16;
	if (written * kBlocksPerWritten >= RelationGetNumberOfBlocks(index))
		recover_pages(index);
}

} /* namespace vecext::inverted */
