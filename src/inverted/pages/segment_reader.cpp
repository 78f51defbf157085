/*
 * segment_reader.cpp: see segment_reader.h.
 */
#include <algorithm>

#include "inverted/pages/segment_reader.h"

#include "pg/injection.h"
#include "pg/read_ahead.h"
#include "vecext/ivf/inspect.h"
#include "vecext/multivector/inspect.h"

namespace vecext::inverted {

namespace {

Status list_blocks_except(PageKind skipped, SegmentReader &reader, const Segment &segment,
						  ArenaVector<BlockNumber> *blocks)
{
	struct Collector final : postings::PageVisitor {
		ArenaVector<BlockNumber> *list;
		PageKind skipped;
		void visit(postings::Block block, PageKind kind) override
		{
			if (kind != skipped)
				list->push_back(block);
		}
	} collector;
	collector.list = blocks;
	collector.skipped = skipped;
	if (is_dense(reader.kind()))
		return ivf::visit_pages(reader, segment, collector);
	if (reader.kind() == ValueKind::kMultivector)
		return multivector::visit_pages(reader, segment, collector);
	return postings::visit_pages(reader, segment, collector);
}

} /* namespace */

SegmentReader::SegmentReader(Relation index, const MetaPage &meta, BufferAccessStrategy strategy)
	: index_(index), kind_(meta.kind()), blocks_(meta.blocks), strategy_(strategy),
	  recent_(strategy == nullptr ? pg::recent_buffers(index) : nullptr)
{
}

const uint8_t *SegmentReader::read(uint64_t segment, postings::Block block, PageKind kind)
{
	PAUSE_POINT("inverted_read");
	CHECK_FOR_INTERRUPTS();
	last_block_ = block;
	if (block >= blocks_)
		return nullptr;
	buffer_ = strategy_ == nullptr ? pg::pin_page(index_, recent_, block)
								   : ReadBufferExtended(index_, MAIN_FORKNUM, block, RBM_NORMAL, strategy_);
	LockBuffer(buffer_, BUFFER_LOCK_SHARE);
	if (has_stamp(BufferGetPage(buffer_), kind, segment))
		return content_of(BufferGetPage(buffer_));
	release();
	return nullptr;
}

void SegmentReader::release()
{
	UnlockReleaseBuffer(buffer_);
}

void SegmentReader::prefetch(postings::Block block, size_t offset) noexcept
{
	const Buffer buffer = pg::expected_buffer(recent_, block);
	if (buffer <= InvalidBuffer)
		return;
	Page page = BufferGetPage(buffer);
	__builtin_prefetch(content_of(page, offset));
	__builtin_prefetch(page + BLCKSZ - sizeof(PageStamp));
}

void SegmentReader::expect_reads()
{
	static pg::RecentReads reads;
	waits_for_disk_ = reads.any();
}

void SegmentReader::read_ahead(std::span<postings::Block> blocks)
{
	const auto needs_no_read = [&](BlockNumber block) {
		return block >= blocks_ || pg::seems_buffered(recent_, block);
	};
	blocks = blocks.first(blocks.size() - std::ranges::remove_if(blocks, needs_no_read).size());
	for (size_t first = 0; first < blocks.size(); first += pg::kMostReadAhead)
		pg::read_ahead(index_, blocks.subspan(first, std::min<size_t>(pg::kMostReadAhead, blocks.size() - first)),
					   nullptr);
}

Status list_blocks(SegmentReader &reader, const Segment &segment, ArenaVector<BlockNumber> *blocks)
{
	return list_blocks_except(kMetaPage, reader, segment, blocks);
}

Status list_hot_blocks(SegmentReader &reader, const Segment &segment, ArenaVector<BlockNumber> *blocks)
{
	return list_blocks_except(is_dense(reader.kind()) ? PageKind::kCodes : kMetaPage, reader, segment, blocks);
}

} /* namespace vecext::inverted */
