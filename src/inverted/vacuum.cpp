/*
 * vacuum.cpp: ambulkdelete and amvacuumcleanup.
 *
 * Removing a row clears its offset in a row map or on a pending page. Its postings stay until a merge
 * leaves them out. kWriterLock keeps rows from moving meanwhile, so the callback meets each row once.
 * CREATE INDEX CONCURRENTLY relies on that too.
 */
#include "inverted/access_method.h"

extern "C" {
#include "common/pg_prng.h"
#include "storage/freespace.h"
}

#include "inverted/pages/pending.h"
#include "inverted/pages/segment_reader.h"
#include "inverted/write/free_pages.h"
#include "inverted/write/merge.h"
#include "pages/dead_share.h"
#include "pages/locks.h"
#include "pg/injection.h"
#include "pg/snapshot_age.h"
#include "vecext/postings/statistics.h"

namespace vecext::inverted {

namespace {

class RowRemover {
public:
	RowRemover(Relation index, IndexBulkDeleteResult *stats, IndexBulkDeleteCallback callback, void *state)
		: index_(index), stats_(stats), callback_(callback), state_(state)
	{
	}

	void clean_pending(const MetaPage &meta)
	{
		PendingReader reader(index_, meta);
		BlockNumber block = meta.head.block;
		for (PendingRow row; reader.next(&row); block = row.place.block) {
			if (row.place.block != block)
				finish_page(block, nullptr);
			judge(row.entry, row.place.offset);
		}
		raise_if_damaged(index_, reader.status());
		finish_page(block, nullptr);
	}

	void clean_segment(SegmentReader &reader, const Segment &segment)
	{
		const Status status = visit_row_map(reader, segment, [&](const RowMapPage &page) {
			for (uint32 slot = 0; slot < page.count; slot++)
				judge(postings::read_row(page.content, slot), slot * postings::RowEntry::kBytes);
			finish_page(page.block, &segment);
		});
		raise_if_damaged(index_, status);
	}

private:
	void judge(postings::RowEntry entry, uint16 offset)
	{
		if (entry.is_removed())
			return;
		ItemPointerData tid = tid_of(entry.row());
		if (callback_(&tid, state_))
			dead_[dead_count_++] = offset;
	}

	/* `segment` is null for a pending page. */
	void finish_page(BlockNumber block, const Segment *segment)
	{
		if (dead_count_ > 0)
			remove_dead(block, segment);
		stats_->tuples_removed += dead_count_;
		dead_count_ = 0;
		PAUSE_POINT("inverted_vacuum");
		pg::vacuum_delay();
	}

	/* One record changes the rows and their count, so that a crash cannot part them. */
	void remove_dead(BlockNumber block, const Segment *segment)
	{
		const Buffer meta_buffer = lock_meta(index_, BUFFER_LOCK_EXCLUSIVE);
		const Buffer buffer = pages::lock_for_change(index_, block);
		PageChange change(index_);
		if (segment != nullptr) {
			SegmentList &list = content_of<MetaPage>(change.edit(meta_buffer))->segments;
			list.entries[list.find(segment->number) - list.entries].dead += dead_count_;
		}
		Page page = change.edit(buffer);
		for (uint32 i = 0; i < dead_count_; i++)
			postings::remove_row(content_of(page, dead_[i]), 0);
		change.finish();
		UnlockReleaseBuffer(buffer);
		UnlockReleaseBuffer(meta_buffer);
	}

	Relation index_;
	IndexBulkDeleteResult *stats_;
	IndexBulkDeleteCallback callback_;
	void *state_;
	uint16 dead_[postings::kRowsPerPage] = {}; /* offsets on the current page */
	uint32 dead_count_ = 0;
};

IndexBulkDeleteResult *begin_vacuum_pass(Relation index, IndexBulkDeleteResult *stats)
{
	LockPage(index, pages::kVacuumLock, ExclusiveLock);
	LockPage(index, pages::kWriterLock, ExclusiveLock);
	return stats != nullptr ? stats : static_cast<IndexBulkDeleteResult *>(palloc0(sizeof *stats));
}

void end_vacuum_pass(Relation index, IndexBulkDeleteResult *stats)
{
	const MetaPage meta = read_meta(index);
	stats->num_pages = RelationGetNumberOfBlocks(index);
	stats->num_index_tuples = read_backlog(index).rows;
	for (const Segment &segment : meta.segments.all())
		stats->num_index_tuples += live_rows(segment);
	UnlockPage(index, pages::kWriterLock, ExclusiveLock);
	UnlockPage(index, pages::kVacuumLock, ExclusiveLock);
}

} /* namespace */

IndexBulkDeleteResult *inverted_bulk_delete(IndexVacuumInfo *info, IndexBulkDeleteResult *stats,
											IndexBulkDeleteCallback callback, void *callback_state)
{
	Relation index = info->index;
	stats = begin_vacuum_pass(index, stats);
	pg::mark_block_changed(index, kMetaBlock);
	const MetaPage meta = read_meta(index);
	RowRemover remover(index, stats, callback, callback_state);
	remover.clean_pending(meta);
	SegmentReader reader(index, meta, info->strategy);
	for (const Segment &segment : meta.segments.all())
		remover.clean_segment(reader, segment);
	end_vacuum_pass(index, stats);
	return stats;
}

IndexBulkDeleteResult *inverted_vacuum_cleanup(IndexVacuumInfo *info, IndexBulkDeleteResult *stats)
{
	if (info->analyze_only) {
		pages::call_autovacuum_if_due(info->index, kMethod);
		return stats;
	}
	Relation index = info->index;
	stats = begin_vacuum_pass(index, stats);
	free_retired_pages(index);
	recover_pages(index);
	FreeSpaceMapVacuum(index); /* a crash may have lost changes of its upper levels */
	/* The flush can reuse the pages of dead rows. The last compaction warns of what has no room. */
	compact_segments(index, CompactionGoal::kDropDead, {.report_level = DEBUG1});
	flush_pending(index);
	compact_segments(index, CompactionGoal::kBalance);
	const PageCounts counts = count_pages(index);
	/* Dense vectors can fill many pending pages before the next merge would free these. */
	if (is_dense(read_meta(index).kind()))
		free_retired_pages(index);
	stats->pages_newly_deleted = counts.retired;
	stats->pages_deleted = counts.retired + counts.free;
	stats->pages_free = counts.free;
	end_vacuum_pass(index, stats);
	return stats;
}

/* Only segments of dense vectors have their NULLs at the end. The sample is empty if a merge takes a segment away. */
pages::RowSample sample_rows(Relation index, std::span<ItemPointerData> room)
{
	const MetaPage meta = read_meta(index);
	uint64 stored = 0;
	for (const Segment &segment : meta.segments.all())
		stored += segment.documents - segment.nulls;
	if (!is_dense(meta.kind()) || stored == 0)
		return {};
	SegmentReader reader(index, meta);
	pg_prng_state random;
	pg_prng_seed(&random, meta.merged_rows);
	size_t count = 0;
	for (size_t tries = 0; tries < room.size(); tries++) {
		uint64 place = pg_prng_uint64_range(&random, 0, stored - 1);
		const Segment *segment = meta.segments.entries;
		for (; place >= segment->documents - segment->nulls; segment++)
			place -= segment->documents - segment->nulls;
		const auto document = static_cast<uint32>(place);
		postings::RowEntry entry = {};
		if (!postings::find_rows(reader, *segment, {&document, 1}, &entry).is_ok())
			return {};
		if (!entry.is_removed())
			room[count++] = tid_of(entry.row());
	}
	return {room.first(count), static_cast<double>(stored * count) / static_cast<double>(room.size())};
}

} /* namespace vecext::inverted */
