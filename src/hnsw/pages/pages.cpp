/*
 * pages.cpp: initialising, changing, allocating and freeing pages.
 */
#include "hnsw/pages/pages.h"

extern "C" {
#include "access/htup_details.h"
#include "access/xlog.h"
#include "access/xloginsert.h"
#include "miscadmin.h"
#include "storage/freespace.h"
}

#include "hnsw/pages/index_handle.h"
#include "hnsw/pages/seen_pages.h"
#include "pg/injection.h"

namespace vecext::hnsw {

const ChangeObserver *change_observer;

void PageChange::finish()
{
	Page meta = nullptr;
	for (int i = 0; i < edited_count(); i++) {
		const BlockNumber block = BufferGetBlockNumber(edited_buffer(i));
		Page page = BufferGetPage(edited_buffer(i));
		if (block == kMetaBlock)
			meta = page;
		else if (is_node_page(page) || is_node_page(edited_image(i)))
			change_observer->node_page(index(), block, page, edited_image(i));
	}
	const XLogRecPtr before = meta != nullptr ? PageGetLSN(meta) : InvalidXLogRecPtr;
	pages::PageChange::finish();
	if (meta != nullptr && TEST_SETTING("copy_misses_changes", 0) == 0)
		change_observer->metapage(index(), before, PageGetLSN(meta));
}

void init_page(Page page, PageKind kind)
{
	PageInit(page, BLCKSZ, sizeof(PageOpaque));
	PageOpaque *opaque = page_opaque(page);
	opaque->next = InvalidBlockNumber;
	opaque->kind = kind;
	opaque->page_id = kPageId;
	/* Pages without line pointers keep their content in the "line pointer" area
	 * as far as WAL is concerned: bytes above pd_lower are not logged. */
	if (kind == PageKind::kMeta || kind == PageKind::kPending)
		reinterpret_cast<PageHeader>(page)->pd_lower = reinterpret_cast<PageHeader>(page)->pd_upper;
}

void cover_slots(Page page, const IndexFormat &format, int level_class, uint32 end)
{
	auto *header = reinterpret_cast<PageHeader>(page);
	const Size content_end = record_offset(format, level_class, end);
	header->pd_lower =
		Max(header->pd_lower, static_cast<LocationIndex>(Min(content_end, static_cast<Size>(header->pd_upper))));
}

/* Without a cached handle the format is unknown, and the metapage must not be locked now. */
bool may_have_marks(Relation index, Page page)
{
	const bool nodes = is_page_of_kind(page, PageKind::kNode);
	if (!nodes && !is_page_of_kind(page, PageKind::kPending))
		return false;
	if (index->rd_amcache == nullptr)
		return true;
	const IndexFormat &format = static_cast<const IndexHandle *>(index->rd_amcache)->format;
	const uint32 count = nodes ? format.slots_per_page[0] : pending_header(page)->count;
	for (uint32 i = 0; i < count; i++)
		if (nodes ? reinterpret_cast<const NodeHeader *>(page + record_offset(format, 0, i))->reserved != 0
				  : pending_entry(page, format, i)->killed != 0)
			return true;
	return false;
}

namespace {

void check_meta(Relation index, Page page)
{
	if (!is_page_of_kind(page, PageKind::kMeta) || meta_page(page)->format.magic != kMetaMagic)
		ereport(ERROR, (errcode(ERRCODE_INDEX_CORRUPTED),
						errmsg("index \"%s\" is not an hnsw index", RelationGetRelationName(index)),
						errhint("Please REINDEX it.")));
	const IndexFormat &format = meta_page(page)->format;
	if (format.version != kFormatVersion || (format.feature_flags & ~(kKnownFeatures | kFeatureRecentred)) != 0)
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("hnsw index \"%s\" has format version %u with features 0x%x, which this vecext does not read",
						RelationGetRelationName(index), format.version, format.feature_flags),
				 errhint("Install the vecext version that wrote it, or REINDEX it.")));
}

/* A free page may lie about: the free space map is not crash-safe, so the page
 * itself decides. Returns the buffer locked, or InvalidBuffer. */
Buffer lock_if_free(Relation index, BlockNumber block)
{
	Buffer buffer = ReadBuffer(index, block);
	if (ConditionalLockBuffer(buffer)) {
		Page page = BufferGetPage(buffer);
		if (PageIsNew(page) || is_page_of_kind(page, PageKind::kFree))
			return buffer;
		LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
	}
	ReleaseBuffer(buffer);
	return InvalidBuffer;
}

} /* namespace */

MetaPage read_meta(Relation index)
{
	if (const MetaPage *seen = unchanged_meta(index))
		return *seen;
	Buffer buffer = ReadBuffer(index, kMetaBlock);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	check_meta(index, BufferGetPage(buffer));
	remember_meta(index, buffer);
	const MetaPage meta = *meta_page(BufferGetPage(buffer));
	UnlockReleaseBuffer(buffer);
	return meta;
}

void count_new_nodes(Relation index, uint64 nodes)
{
	if (nodes > 0)
		change_meta(index, false, [&](MetaPage &meta) { meta.state.node_count += nodes; });
}

void note_unindexed(Relation index, uint32 kind)
{
	const uint32 doubt = kind << kDoubtShift;
	if ((read_meta(index).state.unindexed & (kind | doubt)) == kind)
		return;
	change_meta(index, false, [&](MetaPage &meta) {
		uint32 &bits = meta.state.unindexed;
		bits = (bits | kind) & ~doubt;
	});
}

/* Free pages are recorded with more room than any value page can have, so one
 * free space map serves both searches. */
Buffer new_buffer(Relation index)
{
	for (;;) {
		const BlockNumber block = mapped_page(index, MaxHeapTupleSize);
		if (block == InvalidBlockNumber)
			break;
		RecordPageWithFreeSpace(index, block, 0);
		const Buffer buffer = lock_if_free(index, block);
		if (BufferIsValid(buffer))
			return buffer;
	}
	return extend_by_page(index, false);
}

Buffer extend_by_page(Relation index, bool building)
{
	Buffer buffer = pg::extend_index(index);
	if (building)
		return buffer;
	START_CRIT_SECTION();
	init_page(BufferGetPage(buffer), PageKind::kFree);
	MarkBufferDirty(buffer);
	if (RelationNeedsWAL(index))
		log_newpage_buffer(buffer, true);
	END_CRIT_SECTION();
	return buffer;
}

void check_ids_reach(Relation index, const IndexFormat &format, BlockNumber block)
{
	if (format.slot_bits != 0 && block >> (32 - format.slot_bits) != 0)
		ereport(ERROR, (errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
						errmsg("hnsw index \"%s\" has reached its largest size", RelationGetRelationName(index))));
}

} /* namespace vecext::hnsw */
