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
#include "utils/guc.h"
}

#include "hnsw/pages/index_handle.h"
#include "hnsw/pages/options.h"

namespace vecext::hnsw {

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

/* A page under change, and its differences as generic WAL has them: offset, length,
 * bytes. Runs of equal words are longer than the heads of runs that differ, so that
 * they take no more than the page and the heads where a part of it begins anew. */
struct PageChange::EditedPage {
	Buffer buffer;
	Size length; /* of differences */
	alignas(8) char image[BLCKSZ];
	uint8 differences[BLCKSZ + 6 * 2 * sizeof(OffsetNumber)];

	void compare(const uint64 *before, Size begin, Size end);
	void compare_used(const uint64 *before, Size begin, Size end);
	void compare();
	void apply() const;
};

namespace {

constexpr Size kWord = sizeof(uint64);
const uint64 zeros[BLCKSZ / kWord] = {};

/* Whether the server can compress images by LZ4, asked before the first is needed: an
 * error within a critical section would take the server down. (An error that left the
 * initialiser of a static const would leave that locked.) */
bool has_lz4()
{
	static bool asked, has;
	if (!asked)
		has = set_config_option("wal_compression", "lz4", PGC_SUSET, PGC_S_OVERRIDE, GUC_ACTION_SET, false, DEBUG5,
								false) != 0;
	asked = true;
	return has;
}

/* Whether scans may have marked rows of a page as dead. Without a cached handle the format
 * is unknown, and the metapage must not be locked now. */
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

/* A page that was never written may not be there when the record is replayed. Marks of dead
 * rows are not logged, so a replayed page would fail the consistency check; they come from
 * sessions that have the check off. */
bool needs_image(Relation index, Page page)
{
	return PageIsNew(page) || (wal_consistency_checking[RM_GENERIC_ID] && may_have_marks(index, page));
}

} /* namespace */

int image_compression()
{
	if (wal_compression != WAL_COMPRESSION_NONE || !hnsw_compress_wal || !has_lz4())
		return wal_compression;
	return WAL_COMPRESSION_LZ4;
}

/* Notes runs of words of the image that differ from `before`, within [begin, end). */
void PageChange::EditedPage::compare(const uint64 *before, Size begin, Size end)
{
	const auto *after = reinterpret_cast<const uint64 *>(image);
	for (Size first = begin / kWord; first < end / kWord; first++) {
		if (before[first] == after[first])
			continue;
		Size past = first + 1;
		while (past < end / kWord && before[past] != after[past])
			past++;
		const OffsetNumber head[2] = {static_cast<OffsetNumber>(first * kWord),
									  static_cast<OffsetNumber>((past - first) * kWord)};
		memcpy(differences + length, head, sizeof head);
		memcpy(differences + length + sizeof head, after + first, head[1]);
		length += sizeof head + head[1];
		first = past;
	}
}

/* The same without what is not in use any more, which redo makes zero: else a page
 * that is freed would log its length of zeros. */
void PageChange::EditedPage::compare_used(const uint64 *before, Size begin, Size end)
{
	const auto *changed = reinterpret_cast<PageHeader>(image);
	compare(before, begin, Min(end, TYPEALIGN(kWord, changed->pd_lower)));
	compare(before, Max(begin, TYPEALIGN_DOWN(kWord, changed->pd_upper)), end);
}

void PageChange::EditedPage::compare()
{
	const Page page = BufferGetPage(buffer);
	const auto *before = reinterpret_cast<const uint64 *>(page);
	const auto *old = reinterpret_cast<PageHeader>(page);
	auto *changed = reinterpret_cast<PageHeader>(image);
	/* Of a page made anew, too: by it a full-page image is found to be needed. */
	changed->pd_lsn = old->pd_lsn;
	changed->pd_checksum = old->pd_checksum;
	const Size unused = TYPEALIGN(kWord, old->pd_lower), used = Max(unused, TYPEALIGN_DOWN(kWord, old->pd_upper));
	memset(image + changed->pd_lower, 0, changed->pd_upper - changed->pd_lower);
	length = 0;
	compare_used(before, 0, unused);
	compare_used(zeros, unused, used);
	compare_used(before, used, BLCKSZ);
}

/* What redo does. */
void PageChange::EditedPage::apply() const
{
	const Page page = BufferGetPage(buffer);
	for (Size at = 0; at < length;) {
		OffsetNumber head[2];
		memcpy(head, differences + at, sizeof head);
		memcpy(page + head[0], differences + at + sizeof head, head[1]);
		at += sizeof head + head[1];
	}
	const auto *header = reinterpret_cast<PageHeader>(page);
	memset(page + header->pd_lower, 0, header->pd_upper - header->pd_lower);
}

Page PageChange::edit(Buffer buffer)
{
	if (building_) {
		MarkBufferDirty(buffer);
		return BufferGetPage(buffer);
	}
	Assert(count_ < MAX_GENERIC_XLOG_PAGES);
	auto *edited = static_cast<EditedPage *>(palloc(sizeof(EditedPage)));
	edited->buffer = buffer;
	memcpy(edited->image, BufferGetPage(buffer), BLCKSZ);
	pages_[count_++] = edited;
	return edited->image;
}

/* Leaves out pages that did not change; false when none did. */
bool PageChange::compare()
{
	int changed = 0;
	for (int i = 0; i < count_; i++) {
		pages_[i]->compare();
		if (pages_[i]->length > 0)
			pages_[changed++] = pages_[i];
		else
			pfree(pages_[i]);
	}
	count_ = changed;
	return changed > 0;
}

void PageChange::log(const uint8 *flags) const
{
	XLogBeginInsert();
	for (int i = 0; i < count_; i++) {
		XLogRegisterBuffer(i, pages_[i]->buffer, flags[i]);
		XLogRegisterBufData(i, reinterpret_cast<char *>(pages_[i]->differences), pages_[i]->length);
	}
	const XLogRecPtr lsn = XLogInsert(RM_GENERIC_ID, 0);
	for (int i = 0; i < count_; i++)
		PageSetLSN(BufferGetPage(pages_[i]->buffer), lsn); /* a macro */
}

void PageChange::finish()
{
	if (building_ || !compare())
		return;
	const int server_compression = wal_compression, compression = image_compression();
	START_CRIT_SECTION();
	uint8 flags[MAX_GENERIC_XLOG_PAGES];
	for (int i = 0; i < count_; i++) {
		const bool whole = needs_image(index_, BufferGetPage(pages_[i]->buffer));
		flags[i] = whole ? REGBUF_STANDARD | REGBUF_FORCE_IMAGE : REGBUF_STANDARD;
		pages_[i]->apply();
		MarkBufferDirty(pages_[i]->buffer);
	}
	if (RelationNeedsWAL(index_)) {
		wal_compression = compression;
		log(flags);
		wal_compression = server_compression;
	}
	END_CRIT_SECTION();
	for (int i = 0; i < count_; i++)
		pfree(pages_[i]);
}

namespace {

void check_meta(Relation index, Page page)
{
	if (!is_page_of_kind(page, PageKind::kMeta) || meta_page(page)->format.magic != kMetaMagic)
		ereport(ERROR, (errcode(ERRCODE_INDEX_CORRUPTED),
						errmsg("index \"%s\" is not an hnsw index", RelationGetRelationName(index)),
						errhint("Please REINDEX it.")));
	const IndexFormat &format = meta_page(page)->format;
	if (format.version != kFormatVersion || (format.feature_flags & ~kKnownFeatures) != 0)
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
	Buffer buffer = ReadBuffer(index, kMetaBlock);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	check_meta(index, BufferGetPage(buffer));
	const MetaPage meta = *meta_page(BufferGetPage(buffer));
	UnlockReleaseBuffer(buffer);
	return meta;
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

/* A crash of the machine can leave a map that knows pages which the file lost. */
BlockNumber mapped_page(Relation index, Size room)
{
	for (;;) {
		const BlockNumber block = GetPageWithFreeSpace(index, room);
		if (block == InvalidBlockNumber || block < RelationGetNumberOfBlocks(index))
			return block;
		RecordPageWithFreeSpace(index, block, 0);
	}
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

void record_free_page(Relation index, BlockNumber block)
{
	RecordPageWithFreeSpace(index, block, BLCKSZ - 1);
	/* Searches of the map begin at its root, which else only VACUUM updates. */
	FreeSpaceMapVacuumRange(index, block, block + 1);
}

} /* namespace vecext::hnsw */
