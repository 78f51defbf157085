/*
 * merge_writer.h: what flushes (merge.cpp) and compactions (compaction.cpp) share. merge.h has their rules.
 */
#pragma once

#include "inverted/pages/segment_reader.h"
#include "inverted/write/dense_builder.h"
#include "inverted/write/free_pages.h"
#include "inverted/write/merge.h"
#include "inverted/write/merge_size.h"
#include "inverted/write/segment_builder.h"
#include "pg/arena.h"
#include "pg/injection.h"

namespace vecext::inverted {

struct Compaction {
	SegmentList inputs;
	MergeSize size;
};

/* As flush_pending(), but it leaves the inputs and the room of a running compaction alone. */
uint64 flush_beside(Relation index, const Compaction &running, const MergeRules &rules);

/* Writes one new segment through shared buffers. */
class SegmentWriter : public postings::PageWriter {
public:
	/* The number is logged before any page that has it, so a crash cannot hand it out again. */
	SegmentWriter(Relation index, MergeKind kind) : index_(index), kind_(kind)
	{
		free_retired_pages(index);
		change_meta(index, [&](MetaPage &meta) { number_ = meta.writing[kind] = meta.next_number++; });
	}

	uint64 number() const { return number_; }

	postings::Block allocate() override
	{
		const Buffer buffer = take_page(index_, read_meta(index_), number_);
		const BlockNumber block = BufferGetBlockNumber(buffer);
		UnlockReleaseBuffer(buffer);
		blocks_ = Max(blocks_, uint64{block} + 1);
		return block;
	}

	void write(postings::Block block, PageKind kind, const uint8_t *content, size_t size) override
	{
		PGAlignedBlock page;
		init_page(page.data, kind, number_);
		append_content(page.data, content, size);
		const Buffer buffer = pages::lock_for_change(index_, block);
		overwrite_page(index_, buffer, page.data);
		UnlockReleaseBuffer(buffer);
		PAUSE_POINT("inverted_write");
		check_interrupts();
	}

	void check_interrupts() override { pg::vacuum_delay(); }

	/* Merges `inputs` of the index, and after them `extra` if there is one. */
	Segment merge(const SegmentList &inputs, const postings::MergeInput *extra)
	{
		const MetaPage meta = read_meta(index_);
		SegmentReader reader(index_, meta);
		postings::MergeInput all[kMaxSegments + 1];
		size_t count = 0;
		/* The largest is usually the oldest, so rows stay roughly in the table's order. */
		for (size_t i = inputs.count; i > 0; i--)
			all[count++] = {&reader, inputs.entries[i - 1]};
		if (extra != nullptr)
			all[count++] = *extra;
		const Result<Segment> merged = merge_inputs(pg::context_arena(CurrentMemoryContext), traits_of(meta),
													{all, count}, *this, number_, SegmentUse::kSearched);
		if (!merged.is_ok())
			raise_if_damaged(index_, merged.status());
		return merged.value();
	}

	/* Writes the rows of the builder together with those of `inputs`. These are read once, through a ring. */
	Segment merge(const SegmentList &inputs, DenseBuilder &builder)
	{
		BufferAccessStrategy ring = inputs.count > 0 ? GetAccessStrategy(BAS_BULKREAD) : nullptr;
		SegmentReader reader(index_, read_meta(index_), ring);
		for (const Segment &input : inputs.all()) {
			builder.add_segment(reader, input, *this);
			report_progress();
		}
		return builder.write(*this, number_);
	}

	/* Replaces `inputs` by `segment`, and calls edit(MetaPage &) in the same WAL record. */
	template <class Edit> void publish(const Segment &segment, const SegmentList &inputs, Edit edit)
	{
		free_retired_pages(index_); /* those of a flush that ran meanwhile */
		PAUSE_POINT("inverted_publish");
		change_meta(index_, [&](MetaPage &meta) {
			SegmentList kept = {};
			for (const Segment &old : meta.segments.all())
				if (inputs.find(old.number) == nullptr)
					kept.entries[kept.count++] = old;
			Assert(kept.count < kMaxSegments);
			if (segment.documents > 0)
				kept.entries[kept.count++] = segment;
			meta.segments = kept;
			meta.retired = inputs;
			meta.writing[kind_] = 0;
			meta.blocks = Max(meta.blocks, blocks_);
			edit(meta);
		});
	}

protected:
	Relation index_;

private:
	MergeKind kind_;
	uint64 number_ = 0;
	uint64 blocks_ = 0;
};

template <class Work> void in_merge_context(Work work)
{
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "inverted merge", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	work();
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
}

} /* namespace vecext::inverted */
