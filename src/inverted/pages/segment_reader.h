/*
 * segment_reader.h: gives the pages of segments to the postings code, from shared buffers.
 */
#pragma once

#include "inverted/pages/pages.h"
#include "pg/storage/recent_buffers.h"

namespace vecext::inverted {

/* Holds a pin and a share lock from read() to release(). An error may jump over it. */
class SegmentReader final : public postings::PageReader {
public:
	/* Reads the segments of this copy of the metapage. Passes over the whole index bring a strategy. */
	SegmentReader(Relation index, const MetaPage &meta, BufferAccessStrategy strategy = nullptr);

	const uint8_t *read(uint64_t segment, postings::Block block, PageKind kind) override;
	void release() override;
	void prefetch(postings::Block block, size_t offset) noexcept override;
	bool waits_for_disk() override { return waits_for_disk_; }
	void read_ahead(std::span<postings::Block> blocks) override;

	/* For a search that may read far more than shared buffers hold. If this backend has read pages lately,
	 * read_ahead() is asked for. */
	void expect_reads();

	ValueKind kind() const { return kind_; }
	/* The block that was asked for last, or InvalidBlockNumber. */
	BlockNumber last_block() const { return last_block_; }

private:
	Relation index_;
	ValueKind kind_;
	uint64 blocks_;
	BufferAccessStrategy strategy_;
	pg::RecentBuffers *recent_;
	bool waits_for_disk_ = false;
	Buffer buffer_ = InvalidBuffer;
	BlockNumber last_block_ = InvalidBlockNumber;
};

/* Appends the blocks of a segment to `blocks`. Of sparse vectors it reads nearly all of them. */
Status list_blocks(SegmentReader &reader, const Segment &segment, ArenaVector<BlockNumber> *blocks);

/* The same without the fine codes of dense vectors, of which a search reads only a few. */
Status list_hot_blocks(SegmentReader &reader, const Segment &segment, ArenaVector<BlockNumber> *blocks);

/* A copy of a page of a row map. */
struct RowMapPage {
	BlockNumber block;
	uint32 first_document;
	uint32 count;
	uint8 content[postings::kPageBytes];
};

/* Calls visit(const RowMapPage &) for each page of a segment's row map, with no buffer locked. */
template <class Visit> Status visit_row_map(SegmentReader &reader, const Segment &segment, Visit visit)
{
	const uint32 count = postings::row_map_pages(segment);
	auto *blocks = static_cast<BlockNumber *>(palloc(count * sizeof(BlockNumber)));
	Status status = postings::find_row_map_blocks(reader, segment, blocks);
	for (uint32 i = 0; i < count && status.is_ok(); i++) {
		const uint8 *content = reader.read(segment.number, blocks[i], PageKind::kRowMap);
		if (content == nullptr) {
			status = Status::error(ErrorKind::kCancelled, "block %u is not a page of the row map", blocks[i]);
			break;
		}
		RowMapPage page = {blocks[i], i * postings::kRowsPerPage, postings::rows_on_page(segment, i), {}};
		memcpy(page.content, content, sizeof page.content);
		reader.release();
		visit(page);
	}
	pfree(blocks);
	return status;
}

} /* namespace vecext::inverted */
