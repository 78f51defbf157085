/*
 * pages.cpp: see pages.h.
 */
#include "inverted/pages/pages.h"

extern "C" {
#include "access/xlog.h"
}

#include "pg/error.h"
#include "vecext/dense.h"

namespace vecext::inverted {

namespace {

bool has_killed_rows(Relation, Page page)
{
	const Size size = content_size(page);
	if (stamp_of(page)->kind == PageKind::kRowMap)
		for (uint32 slot = 0; slot < size / postings::RowEntry::kBytes; slot++)
			if (postings::read_row(content_of(page), slot).is_killed())
				return true;
	if (stamp_of(page)->kind == kPendingPage)
		for (Size at = sizeof(PendingHeader); at < size; at += content_of<PendingPiece>(page, at)->bytes())
			if (postings::read_row(content_of(page, at), 0).is_killed())
				return true;
	return false;
}

bool has_known_features(const MetaPage &meta)
{
	const ValueKind kind = meta.kind();
	const uint32 optional = (is_text(kind) ? kTextFeatures : 0) | (is_dense(kind) ? kFormerCentreFeature : 0);
	return (meta.feature_flags & ~optional) == static_cast<uint32>(kind) &&
		   (kind == ValueKind::kSparse || has_codes(kind) || is_text(kind));
}

void check_meta_page(Relation index, Page page)
{
	const MetaPage &meta = *content_of<MetaPage>(page);
	if (!has_stamp(page, kMetaPage, 0) || meta.magic != kMetaMagic)
		raise_if_damaged(index, Status::error(ErrorKind::kCorruption, "block 0 is not a metapage"));
	if (meta.version != kFormatVersion || !has_known_features(meta))
		ereport(
			ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("inverted index \"%s\" has format version %u with features 0x%x, which this vecext does not read",
					RelationGetRelationName(index), meta.version, meta.feature_flags),
			 errhint("Install the vecext version that wrote it, or REINDEX it.")));
	if (meta.segments.count > kMaxSegments || meta.retired.count > kMaxSegments ||
		meta.retired_head.number > meta.head.number || meta.head.number > meta.tail.number ||
		meta.tail.block == kMetaBlock || meta.tail.block >= meta.blocks || meta.blocks > InvalidBlockNumber ||
		(is_dense(meta.kind()) &&
		 (meta.dimensions < (meta.has_centre() || meta.has_former_centre()) || meta.dimensions > kMaxDenseDimensions)))
		raise_if_damaged(index, Status::error(ErrorKind::kCorruption, "the metapage contradicts itself"));
}

} /* namespace */

void init_page(Page page, PageKind kind, uint64 number)
{
	PageInit(page, BLCKSZ, sizeof(PageStamp));
	*stamp_of(page) = {number, InvalidBlockNumber, kind, kPageId};
}

void append_content(Page page, const void *bytes, Size size)
{
	Assert(content_size(page) + size <= postings::kPageBytes);
	if (size > 0)
		memcpy(content_of(page, content_size(page)), bytes, size);
	reinterpret_cast<PageHeader>(page)->pd_lower += size;
}

void overwrite_page(Relation index, Buffer buffer, Page image)
{
	const int server_compression = wal_compression, compression = pages::image_compression();
	START_CRIT_SECTION();
	memcpy(BufferGetPage(buffer), image, BLCKSZ);
	MarkBufferDirty(buffer);
	if (RelationNeedsWAL(index)) {
		wal_compression = compression;
		log_newpage_buffer(buffer, true);
		wal_compression = server_compression;
	}
	END_CRIT_SECTION();
}

PageChange::PageChange(Relation index) : pages::PageChange(index, false, has_killed_rows) {}

Buffer lock_meta(Relation index, int mode)
{
	const Buffer buffer = ReadBuffer(index, kMetaBlock);
	LockBuffer(buffer, mode);
	check_meta_page(index, BufferGetPage(buffer));
	return buffer;
}

MetaPage read_meta(Relation index)
{
	const Buffer buffer = lock_meta(index, BUFFER_LOCK_SHARE);
	const MetaPage meta = *content_of<MetaPage>(BufferGetPage(buffer));
	UnlockReleaseBuffer(buffer);
	return meta;
}

std::array<uint32, 2> read_text_libraries(Relation index)
{
	const Buffer buffer = ReadBuffer(index, kMetaBlock);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	const MetaPage &meta = *content_of<MetaPage>(BufferGetPage(buffer));
	const auto versions = meta.magic == kMetaMagic ? meta.text_libraries : std::array<uint32, 2>{};
	UnlockReleaseBuffer(buffer);
	return versions;
}

bool is_outdated(Relation index, const MetaPage &meta)
{
	const MetaPage now = read_meta(index);
	for (const Segment &segment : meta.segments.all())
		if (now.segments.find(segment.number) == nullptr)
			return true;
	return now.head.number != meta.head.number || now.centre.number != meta.centre.number ||
		   now.former_centre.number != meta.former_centre.number;
}

void raise_if_damaged(Relation index, const Status &status)
{
	if (status.kind() == ErrorKind::kCorruption || postings::is_missing_page(status))
		ereport(ERROR,
				(errcode(ERRCODE_INDEX_CORRUPTED),
				 errmsg("inverted index \"%s\" is corrupt: %s", RelationGetRelationName(index), status.message()),
				 errhint("Please REINDEX it.")));
	pg::raise_if_error(status);
}

} /* namespace vecext::inverted */
