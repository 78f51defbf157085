/*
 * page_change.cpp: see page_change.h.
 */
#include "pages/page_change.h"

extern "C" {
#include "access/xlog.h"
}

namespace vecext::pages {

bool compress_wal = true;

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

/* The first word from `at` on that differs, or `end`. Most of a page is equal, so it is passed over in lines. */
Size first_difference(const uint64 *a, const uint64 *b, Size at, Size end)
{
	constexpr Size kLine = 8;
	for (; at + kLine <= end; at += kLine) {
		uint64 differing = 0;
#pragma GCC unroll 8
		for (Size i = 0; i < kLine; i++)
			differing |= a[at + i] ^ b[at + i];
		if (differing != 0)
			break;
	}
	while (at < end && a[at] == b[at])
		at++;
	return at;
}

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

} /* namespace */

int image_compression()
{
	if (wal_compression != WAL_COMPRESSION_NONE || !compress_wal || !has_lz4())
		return wal_compression;
	return WAL_COMPRESSION_LZ4;
}

/* Notes runs of words of the image that differ from `before`, within [begin, end). */
void PageChange::EditedPage::compare(const uint64 *before, Size begin, Size end)
{
	const auto *after = reinterpret_cast<const uint64 *>(image);
	for (Size first = begin / kWord; (first = first_difference(before, after, first, end / kWord)) < end / kWord;) {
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

Buffer PageChange::edited_buffer(int i) const
{
	return pages_[i]->buffer;
}

Page PageChange::edited_image(int i) const
{
	return pages_[i]->image;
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

/* A page that was never written may not be there when the record is replayed. Marks of dead
 * rows are not logged, so a replayed page would fail the consistency check; they come from
 * sessions that have the check off. */
bool PageChange::needs_image(Page page) const
{
	return PageIsNew(page) || (wal_consistency_checking[RM_GENERIC_ID] && has_hints_(index_, page));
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
		const bool whole = needs_image(BufferGetPage(pages_[i]->buffer));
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

} /* namespace vecext::pages */
