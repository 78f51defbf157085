/*
 * segment_reader.cpp: see segment_reader.h.
 */
#include "inverted/pages/segment_reader.h"

#include "pg/injection.h"
#include "vecext/multivector/inspect.h"

namespace vecext::inverted {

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

Status list_blocks(SegmentReader &reader, const Segment &segment, ArenaVector<BlockNumber> *blocks)
{
	struct Collector final : postings::PageVisitor {
		ArenaVector<BlockNumber> *list;
		void visit(postings::Block block, PageKind) override { list->push_back(block); }
	} collector;
	collector.list = blocks;
	if (reader.kind() == ValueKind::kMultivector)
		return multivector::visit_pages(reader, segment, collector);
	return postings::visit_pages(reader, segment, collector);
}

} /* namespace vecext::inverted */
