/*
 * page_graph.h: the graph on pages, as include/vecext/hnsw/search.h wants one.
 *
 * A visit costs a page access, and the buffer manager, not arithmetic, is what a
 * search pays for: so it goes directly to the buffer in which the backend met a block
 * before (recent_buffers.h).
 *
 * Only share locks, one at a time, and no pin is kept between visits.
 */
#pragma once

#include <span>

#include "hnsw/pages/index_handle.h"

extern "C" {
#include "common/pg_prng.h"
}

#include "pg/injection.h"
#include "pg/storage/recent_buffers.h"
#include "vecext/hnsw/search.h"
#include "vecext/quantizer.h"

namespace vecext::hnsw {

/* A place where a node may be, in an index of at least two blocks. */
inline uint32 random_node(const IndexFormat &format, BlockNumber blocks, pg_prng_state *random)
{
	const auto block = static_cast<BlockNumber>(pg_prng_uint64_range(random, 1, blocks - 1));
	const auto slot = static_cast<uint32>(pg_prng_uint64_range(random, 0, format.slots_per_page[0] - 1));
	return node_id(format, block, slot);
}

class PageGraph {
public:
	/* Scratch memory for values stored apart comes from `context`. */
	void init(Relation index, const IndexHandle *handle, MemoryContext context);

	/* For a reader of node codes. It returns the model of `meta`, or null if there is none. Until the next init(),
	 * visits give codes of that model, whichever model the pages have by then. */
	const Quantizer *use_model(const MetaPage &meta);
	const Quantizer *model() const { return model_; }
	uint32 model_tag() const { return code_tag_; }

	/* Until the next init(), these records seem to be free. */
	void hide(std::span<const uint32> ids) { hidden_ = ids; }

	const NodeLayout &layout() const { return handle_->layouts[0]; }
	const IndexHandle &handle() const { return *handle_; }
	Relation index() const { return index_; }

	template <class F> bool visit(uint32 id, F f)
	{
		bool present = false;
		visit_each(&id, 1, [&](uint32, ConstNodeRecord record) {
			present = true;
			f(record);
		});
		return present;
	}

	/* Nodes of one page are visited together. */
	template <class F> void visit_each(uint32 *ids, uint32 count, F f)
	{
		if (count > 1)
			fetch_together(ids, count);
		for (uint32 i = 0; i < count;) {
			const BlockNumber block = block_of(handle_->format, ids[i]);
			const Buffer buffer = read(block);
			LockBuffer(buffer, BUFFER_LOCK_SHARE);
			for (; i < count && block_of(handle_->format, ids[i]) == block; i++) {
				ConstNodeRecord record = locate(BufferGetPage(buffer), ids[i]);
				if (record.bytes != nullptr && unlikely(has_other_code(record.header())))
					record = recoded(buffer, record);
				if (record.bytes != nullptr)
					f(ids[i], record);
			}
			UnlockReleaseBuffer(buffer);
		}
	}

	/* For nodes of level 0 in a compact index. It reads codes without pin or lock (README.md, section 3). While
	 * pages come from a disk it keeps all nodes, because only pins tell PostgreSQL which pages are in use. */
	template <class F> uint32 screen(uint32 *ids, uint32 count, F is_far)
	{
		if (reads_ahead_ || has_mixed_codes_)
			return count;
		UnpinnedCode codes[LayerSearch::kMaxSlots];
		fetch_codes(ids, count, codes);
		uint32 kept = 0;
		for (uint32 i = 0; i < count; i++) {
			fetch_next_codes(codes, count, i);
			const auto [buffer, block, code] = codes[i];
			if (code == nullptr || !pg::holds_page(buffer, index_, block) || !is_far(code) ||
				!pg::holds_page(buffer, index_, block))
				ids[kept++] = ids[i];
		}
		return kept;
	}

	/* `f` gets the value where it lies on its page, under the page's lock, if it is
	 * there in one piece. */
	template <class F> bool visit_value(const ValueRef &ref, F f)
	{
		if (chunk_bytes_ != 0 && visit_chunk(ref, f))
			return true;
		if (chunk_bytes_ != 0 && !handle_->format.rounded()) /* else it may have kept its floats */
			return false;
		const void *value = read_value(ref, nullptr);
		if (value == nullptr)
			return false;
		f(value);
		return true;
	}
	template <class F> bool visit_value(const NodeHeader &header, F f)
	{
		return visit_value(ValueRef{header.value_block, header.value_item}, f);
	}

	/* Pins the page of a record. */
	Buffer read(BlockNumber block);

	/* Copies a value stored apart to scratch memory, valid until the next call;
	 * null when it is gone or belongs to another row than `row` (if given). The value
	 * of a pending row may be its node's by now. */
	const void *read_value(const ValueRef &ref, const RowId *row);

	/* The value of a pending row on its page, which is locked, once that has become its
	 * node's; else null. */
	const void *value_of_node(const char *page, BlockNumber block, const RowId &row) const;

	/* The value that has this stored form, or null if its size is wrong. Valid until the next value is read. */
	const void *value_from(const void *stored, uint32 bytes);

	/* Of the value that was read last: its greatest distance from the values of its rows. */
	float rounding_error() const { return rounding_error_; }

	/* For its expansion. */
	void prefetch(uint32 id);
	/* What scores nodes; the waits for it are one. */
	void prefetch_scored(const uint32 *ids, uint32 count);
	void prefetch_value(const NodeHeader &header);
	/* Whether this backend has read pages lately. Hints then check that a page is still where it was. */
	bool reads_ahead();
	void read_ahead(uint32 id) { shared_buffer(block_of(handle_->format, id)); }
	void poll() { CHECK_FOR_INTERRUPTS(); }

	/* The record of `id` on its locked page; bytes is null when there is none. */
	ConstNodeRecord locate(const char *page, uint32 id) const;

	bool has_other_code(const NodeHeader &header) const { return model_ != nullptr && code_tag(header) != code_tag_; }

private:
	struct Recoder;

	/* A copy of the record with a code of our model, valid until the next one; none if the node's value is gone. The
	 * buffer is unlocked meanwhile. */
	ConstNodeRecord recoded(Buffer buffer, ConstNodeRecord record);

	struct UnpinnedCode {
		Buffer buffer;
		BlockNumber block;
		const char *bytes; /* null if no buffer is known */
	};

	void fetch_codes(const uint32 *ids, uint32 count, UnpinnedCode *codes) const;
	void fetch_next_codes(const UnpinnedCode *codes, uint32 count, uint32 current) const;
	bool copy_value_of_node(BlockNumber block, const RowId &row);
	/* Sorts the ids, so that those of a page follow each other, and prefetches what
	 * scores them. */
	void fetch_together(uint32 *ids, uint32 count);
	/* In which shared buffer a block is expected; InvalidBuffer, and the block is
	 * prefetched, where that is not known. */
	Buffer shared_buffer(BlockNumber block);

	template <class F> bool visit_chunk(const ValueRef &ref, F f)
	{
		PAUSE_POINT("value");
		if (ref.block == InvalidBlockNumber)
			return false;
		const Buffer buffer = pg::pin_page(index_, recent_, ref.block);
		LockBuffer(buffer, BUFFER_LOCK_SHARE);
		const void *value = chunk_data(BufferGetPage(buffer), ref.item);
		if (value != nullptr)
			f(value);
		UnlockReleaseBuffer(buffer);
		return value != nullptr;
	}
	/* The value at `item` of a locked page; null when there is none of this index. */
	const void *chunk_data(Page page, OffsetNumber item);

	Relation index_ = nullptr;
	const IndexHandle *handle_ = nullptr;
	pg::RecentBuffers *recent_ = nullptr;
	MemoryContext context_ = nullptr;
	std::span<const uint32> hidden_;
	uint8 *scratch_ = nullptr;
	uint32 scratch_bytes_ = 0;
	float *unpacked_ = nullptr;
	float rounding_error_ = 0;
	uint32 chunk_bytes_ = 0; /* of a value, if each is one chunk; else 0 */

	const Quantizer *model_ = nullptr;
	uint32 code_tag_ = 0;
	bool has_mixed_codes_ = false;
	Recoder *recoder_ = nullptr; /* made when it is first needed */

	static constexpr uint32 kAskedBlocks = 64;
	bool reads_ahead_ = false;
	BlockNumber asked_[kAskedBlocks] = {}; /* direct-mapped: blocks that were prefetched lately */
};

} /* namespace vecext::hnsw */
