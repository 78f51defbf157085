/*
 * page_graph.cpp: see page_graph.h.
 */
#include <algorithm>
#include <utility>

#include "hnsw/pages/page_graph.h"

#include "hnsw/pages/node_codes.h"
#include "hnsw/pages/value_pages.h"
#include "pg/read_ahead.h"
#include "vecext/hnsw/rounded_value.h"

namespace vecext::hnsw {

void PageGraph::init(Relation index, const IndexHandle *handle, MemoryContext context)
{
	index_ = index;
	handle_ = handle;
	recent_ = pg::recent_buffers(index);
	context_ = context;
	hidden_ = {};
	model_ = nullptr;
	has_mixed_codes_ = false;
	recoder_ = nullptr;
	scratch_ = nullptr;
	scratch_bytes_ = 0;
	reads_ahead_ = false;
	std::fill_n(asked_, kAskedBlocks, InvalidBlockNumber);
	chunk_bytes_ = handle->element() == ElementType::kSparse ? 0 : handle->value_bytes(nullptr);
	rounding_error_ = 0;
	if (handle->format.rounded()) {
		unpacked_ = static_cast<float *>(MemoryContextAlloc(context, chunk_bytes_));
		chunk_bytes_ = rounded_bytes(handle->format.dims);
	}
	if (chunk_bytes_ > kMaxChunkBytes)
		chunk_bytes_ = 0;
}

const Quantizer *PageGraph::use_model(const MetaPage &meta)
{
	model_ = hold_quantizer(index_, meta, context_);
	code_tag_ = code_tag_for(meta.state.centre_version);
	has_mixed_codes_ = meta.recentre.next_block != 0;
	recoder_ = nullptr;
	return model_;
}

/* It reads values through a graph of its own, because the caller may still use the value that it read last. */
struct PageGraph::Recoder {
	PageGraph values;
	NodeCoder coder;
	uint8 *record;
};

ConstNodeRecord PageGraph::recoded(Buffer buffer, ConstNodeRecord record)
{
	if (handle_->format.exact_in_heap())
		return record; /* such an index keeps its model, so the tag is damaged */
	if (recoder_ == nullptr) {
		recoder_ = static_cast<Recoder *>(MemoryContextAllocZero(context_, sizeof(Recoder)));
		recoder_->values.init(index_, handle_, context_);
		recoder_->coder.init(handle_->format, model_, context_);
		recoder_->record = static_cast<uint8 *>(MemoryContextAlloc(context_, BLCKSZ));
	}
	const NodeRecord copy = {recoder_->record, record.layout};
	memcpy(copy.bytes, record.bytes, record.layout->record_bytes);
	LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
	const void *value = recoder_->values.read_value({copy.header().value_block, copy.header().value_item}, nullptr);
	if (value != nullptr)
		recoder_->coder.encode(value, copy.value());
	copy.header().spare = code_tag_;
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	return {value != nullptr ? copy.bytes : nullptr, record.layout};
}

Buffer PageGraph::read(BlockNumber block)
{
	PAUSE_POINT("visit");
	return pg::pin_page(index_, recent_, block);
}

ConstNodeRecord PageGraph::locate(const char *page, uint32 id) const
{
	const IndexFormat &format = handle_->format;
	if (!is_node_page(const_cast<char *>(page)))
		return {nullptr, nullptr};
	const int level_class = hnsw::level_class(page_opaque(const_cast<char *>(page))->kind);
	const uint32 slot = slot_of(format, id);
	if (slot >= format.slots_per_page[level_class])
		return {nullptr, nullptr};
	const ConstNodeRecord record = {reinterpret_cast<const uint8 *>(page) + record_offset(format, level_class, slot),
									&handle_->layouts[level_class]};
	if (record.header().state == NodeState::kFree || std::ranges::find(hidden_, id) != hidden_.end())
		return {nullptr, nullptr};
	return record;
}

const void *PageGraph::value_of_node(const char *page, BlockNumber block, const RowId &row) const
{
	if (!handle_->format.values_become_nodes())
		return nullptr;
	const ConstNodeRecord record = locate(page, node_id(handle_->format, block, 0));
	if (record.bytes == nullptr)
		return nullptr;
	const NodeHeader &header = record.header();
	const bool has = std::find(header.rows, header.rows + header.row_count, row) != header.rows + header.row_count;
	return has ? record.value() : nullptr;
}

bool PageGraph::copy_value_of_node(BlockNumber block, const RowId &row)
{
	if (!handle_->format.values_become_nodes() || block == InvalidBlockNumber)
		return false;
	const Buffer buffer = pg::pin_page(index_, recent_, block);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	const void *value = value_of_node(BufferGetPage(buffer), block, row);
	if (value != nullptr)
		memcpy(scratch_, value, handle_->format.value_bytes);
	UnlockReleaseBuffer(buffer);
	return value != nullptr;
}

const void *PageGraph::value_from(const void *stored, uint32 bytes)
{
	const IndexFormat &format = handle_->format;
	rounding_error_ = 0;
	if (!format.rounded() || bytes != rounded_bytes(format.dims))
		return handle_->value_bytes(stored) == bytes ? stored : nullptr;
	rounding_error_ = unpack_rounded(stored, format.dims, unpacked_);
	return unpacked_;
}

const void *PageGraph::read_value(const ValueRef &ref, const RowId *row)
{
	PAUSE_POINT("value");
	uint32 bytes;
	if (scratch_ == nullptr) {
		const uint32 fixed = handle_->element() == ElementType::kSparse ? 1024 : handle_->value_bytes(nullptr);
		scratch_bytes_ = fixed;
		scratch_ = static_cast<uint8 *>(MemoryContextAlloc(context_, fixed));
	}
	if (row != nullptr && copy_value_of_node(ref.block, *row))
		return scratch_;
	if (copy_value(index_, ref, row, scratch_, scratch_bytes_, &bytes))
		return value_from(scratch_, bytes);
	if (handle_->element() != ElementType::kSparse)
		return nullptr;
	const uint32 needed = stored_value_bytes(index_, ref);
	if (needed <= scratch_bytes_)
		return nullptr;
	pfree(scratch_);
	scratch_ = nullptr;
	scratch_ = static_cast<uint8 *>(MemoryContextAlloc(context_, needed));
	scratch_bytes_ = needed;
	return copy_value(index_, ref, row, scratch_, scratch_bytes_, &bytes) && handle_->value_bytes(scratch_) == bytes
			   ? scratch_
			   : nullptr;
}

const void *PageGraph::chunk_data(Page page, OffsetNumber item)
{
	uint32 bytes;
	const ValueChunk *chunk = chunk_at(page, item, &bytes);
	return chunk != nullptr && chunk->total_bytes == chunk_bytes_ && bytes >= chunk_bytes_
			   ? value_from(chunk + 1, chunk_bytes_)
			   : nullptr;
}

namespace {

/* Localities. The first cache can wait for only a few lines at a time, and drops further prefetches. */
constexpr int kFirstCache = 3, kSecondCache = 2;

template <int kCache = kFirstCache> void prefetch_bytes(const char *from, Size bytes)
{
	const char *end = from + bytes;
	for (from -= reinterpret_cast<uintptr_t>(from) % pg::kCacheLine; from < end; from += pg::kCacheLine)
		__builtin_prefetch(from, 0, kCache);
}

/* What pinning, locking and recognising a page touch. */
void prefetch_page(Buffer buffer)
{
	const char *page = BufferGetPage(buffer);
	pg::prefetch_descriptor(buffer);
	__builtin_prefetch(page + BLCKSZ - sizeof(PageOpaque));
}

void touch_page(Buffer buffer)
{
	pg::touch_descriptor(buffer);
	pg::touch(BufferGetPage(buffer) + BLCKSZ - sizeof(PageOpaque));
}

} /* namespace */

/* Values of one size lie one before the other from the end of the page, if none of
 * them was freed. */
void PageGraph::prefetch_value(const NodeHeader &header)
{
	if (chunk_bytes_ == 0 || header.value_block == InvalidBlockNumber)
		return;
	const Buffer buffer = shared_buffer(header.value_block);
	if (buffer == InvalidBuffer)
		return;
	const char *page = BufferGetPage(buffer);
	const Size item = MAXALIGN(sizeof(ValueChunk) + chunk_bytes_), end = BLCKSZ - MAXALIGN(sizeof(PageOpaque));
	prefetch_page(buffer);
	__builtin_prefetch(page);
	if (item * header.value_item <= end)
		prefetch_bytes<kSecondCache>(page + end - item * header.value_item, item);
}

bool PageGraph::reads_ahead()
{
	static pg::RecentReads reads;
	reads_ahead_ = reads.any();
	return reads_ahead_;
}

Buffer PageGraph::shared_buffer(BlockNumber block)
{
	const Buffer expected = pg::expected_buffer(recent_, block);
	if (expected > 0 && (!reads_ahead_ || pg::seems_to_hold(expected, block)))
		return expected;
	if (std::exchange(asked_[block % kAskedBlocks], block) != block)
		PrefetchBuffer(index_, MAIN_FORKNUM, block);
	return InvalidBuffer;
}

namespace {

const char *record_in(Buffer buffer, const IndexFormat &format, uint32 id)
{
	return BufferGetPage(buffer) + record_offset(format, 0, slot_of(format, id));
}

} /* namespace */

void PageGraph::prefetch(uint32 id)
{
	constexpr Size kMost = 32 * pg::kCacheLine;
	const NodeLayout &layout = handle_->layouts[0];
	const Buffer buffer = shared_buffer(block_of(handle_->format, id));
	if (buffer == InvalidBuffer)
		return;
	prefetch_page(buffer);
	prefetch_bytes(record_in(buffer, handle_->format, id),
				   layout.coded() ? Min(Size{layout.record_bytes}, kMost) : Size{layout.value_offset});
}

void PageGraph::prefetch_scored(const uint32 *ids, uint32 count)
{
	const NodeLayout &layout = handle_->layouts[0];
	reads_ahead();
	for (uint32 i = 0; i < count; i++) {
		const Buffer buffer = shared_buffer(block_of(handle_->format, ids[i]));
		if (buffer == InvalidBuffer)
			continue;
		const char *record = record_in(buffer, handle_->format, ids[i]);
		touch_page(buffer);
		pg::touch(record);
		prefetch_bytes(record, sizeof(NodeHeader));
		prefetch_bytes<kSecondCache>(record + layout.value_offset, layout.value_bytes);
	}
}

/* In two passes, so that the waits of each overlap. */
void PageGraph::fetch_codes(const uint32 *ids, uint32 count, UnpinnedCode *codes) const
{
	for (uint32 i = 0; i < count; i++) {
		const BlockNumber block = block_of(handle_->format, ids[i]);
		const Buffer buffer = pg::expected_buffer(recent_, block);
		const bool is_known = buffer > 0 && slot_of(handle_->format, ids[i]) < handle_->format.slots_per_page[0];
		codes[i] = {buffer, block,
					is_known ? record_in(buffer, handle_->format, ids[i]) + layout().value_offset : nullptr};
	}
	for (uint32 i = 0; i < count; i++)
		if (codes[i].bytes != nullptr) {
			prefetch_bytes<kSecondCache>(codes[i].bytes, layout().value_bytes);
			pg::touch_descriptor(codes[i].buffer);
		}
}

void PageGraph::fetch_next_codes(const UnpinnedCode *codes, uint32 count, uint32 current) const
{
	constexpr uint32 kAhead = 3;
	for (uint32 i = current > 0 ? current + kAhead : 0; i < Min(current + kAhead + 1, count); i++)
		if (codes[i].bytes != nullptr)
			prefetch_bytes(codes[i].bytes, layout().value_bytes);
}

void PageGraph::fetch_together(uint32 *ids, uint32 count)
{
	std::sort(ids, ids + count);
	prefetch_scored(ids, count);
}

} /* namespace vecext::hnsw */
