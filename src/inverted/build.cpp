/*
 * build.cpp: ambuild, which indexes a whole table as one segment.
 *
 * Rows are gathered in maintenance_work_mem. Whenever that is full, they go to a temporary file as a
 * segment of their own. These parts are merged at the end, in several passes if memory is short.
 */
#include "inverted/access_method.h"

extern "C" {
#include "access/tableam.h"
#include "commands/progress.h"
#include "pgstat.h"
}

#include "inverted/pages/index_entries.h"
#include "inverted/write/append.h"
#include "inverted/write/bulk_writer.h"
#include "inverted/write/scratch_pages.h"
#include "inverted/write/segment_builder.h"
#include "pages/opclass_guard.h"
#include "pages/placement.h"
#include "pg/arena.h"
#include "pg/error.h"
#include "types/text_notices.h"

namespace vecext::inverted {

namespace {

constexpr int64 kLoadingPhase = 2, kWritingPhase = 3;
constexpr uint64 kFirstSegment = 1;
constexpr PendingPlace kChainStart = {1, kMetaBlock + 1, sizeof(PendingHeader)};

void add_first_page(Relation index, ForkNumber fork, Page image)
{
	const Buffer buffer = pg::extend_index(index, fork);
	START_CRIT_SECTION();
	memcpy(BufferGetPage(buffer), image, BLCKSZ);
	MarkBufferDirty(buffer);
	if (fork == INIT_FORKNUM || RelationNeedsWAL(index))
		log_newpage_buffer(buffer, true);
	END_CRIT_SECTION();
	UnlockReleaseBuffer(buffer);
}

void write_empty_index(Relation index, ForkNumber fork)
{
	MetaPage meta = {};
	meta.magic = kMetaMagic;
	meta.version = kFormatVersion;
	meta.feature_flags = static_cast<uint32>(opclass_traits(index).kind);
	meta.similarity = opclass_traits(index).similarity;
	meta.blocks = kChainStart.block + 1;
	meta.next_number = kFirstSegment + 1;
	meta.head = meta.tail = meta.retired_head = kChainStart;
	if (is_text(meta.kind())) {
		const filter::TextOptions &tokens = types::token_options(text_parameters(index));
		for (const filter::TextLibrary library : filter::kTextLibraries)
			if (filter::uses_library(tokens, library))
				meta.text_libraries[static_cast<size_t>(library)] = types::text_library_version(library);
		if (fork == MAIN_FORKNUM)
			types::notice_unfit_index(tokens, RelationGetRelationName(index));
	}
	PGAlignedBlock page;
	init_page(page.data, kMetaPage, 0);
	append_content(page.data, &meta, sizeof meta);
	add_first_page(index, fork, page.data);
	init_pending_page(page.data, kChainStart.number, 0);
	add_first_page(index, fork, page.data);
}

class TableIndexer {
public:
	explicit TableIndexer(Relation index) : index_(index), traits_(opclass_traits(index)), maker_(index)
	{
		work_context_ = AllocSetContextCreate(CurrentMemoryContext, "inverted build work", ALLOCSET_DEFAULT_SIZES);
		row_context_ = AllocSetContextCreate(CurrentMemoryContext, "inverted build row", ALLOCSET_DEFAULT_SIZES);
		parts_.init(pg::context_arena(CurrentMemoryContext), 0);
		begin_part();
	}

	int64 dimensions() const { return dimensions_; }

	void add(postings::Row row, Datum datum, bool is_null)
	{
		MemoryContext caller = MemoryContextSwitchTo(row_context_);
		const ArenaVector<IndexedValue> entries = maker_.entries_of(datum, is_null);
		MemoryContextSwitchTo(caller);
		for (const IndexedValue &value : entries)
			add_entry(row, value);
		MemoryContextReset(row_context_);
		pgstat_progress_update_param(PROGRESS_CREATEIDX_TUPLES_DONE, ++rows_);
	}

	Segment write(postings::PageWriter &writer)
	{
		if (parts_.empty())
			return builder_->write(writer, kFirstSegment, SegmentUse::kSearched);
		spill();
		const Size fan_in = Max(memory_ / 2 / postings::kMergeBytesPerInput, Size{2});
		while (parts_.size() > fan_in)
			merge_pass(fan_in);
		const Segment segment = merge_parts(0, parts_.size(), writer, SegmentUse::kSearched);
		scratch_->close();
		return segment;
	}

private:
	void add_entry(postings::Row row, const IndexedValue &value)
	{
		if (builder_->is_full()) {
			spill();
			begin_part();
		}
		check_fits_dimensions(index_, dimensions_, value);
		dimensions_ = dimensions_with(dimensions_, value);
		builder_->add(row, value, value.is_null());
	}

	static ScratchPages *new_scratch() { return new (palloc(sizeof(ScratchPages))) ScratchPages(0); }

	/* Ends the builder or merge that had the arena before. */
	Arena fresh_arena()
	{
		MemoryContextReset(work_context_);
		return pg::context_arena(work_context_);
	}

	void begin_part()
	{
		const Arena arena = fresh_arena();
		builder_ = new (arena.allocate<SegmentBuilder>(1)) SegmentBuilder(arena, traits_, memory_);
	}

	void spill() { parts_.push_back({scratch_, builder_->write(*scratch_, kFirstSegment, SegmentUse::kTemporary)}); }

	Segment merge_parts(Size first, Size count, postings::PageWriter &writer, SegmentUse use)
	{
		return pg::value_or_raise(
			merge_inputs(fresh_arena(), traits_, {parts_.begin() + first, count}, writer, kFirstSegment, use));
	}

	void merge_pass(Size fan_in)
	{
		ScratchPages *target = new_scratch();
		uint32 merged = 0;
		for (Size first = 0; first < parts_.size(); first += fan_in)
			parts_[merged++] = {
				target, merge_parts(first, Min(fan_in, parts_.size() - first), *target, SegmentUse::kTemporary)};
		parts_.resize(merged);
		scratch_->close();
		scratch_ = target;
	}

	Relation index_;
	OpclassTraits traits_;
	EntryMaker maker_;
	Size memory_ = static_cast<Size>(maintenance_work_mem) * 1024;
	MemoryContext work_context_, row_context_;
	SegmentBuilder *builder_ = nullptr;
	ScratchPages *scratch_ = new_scratch();
	ArenaVector<postings::MergeInput> parts_;
	int64 dimensions_ = kNoDimensions;
	int64 rows_ = 0;
};

void index_table_row(Relation, ItemPointer tid, Datum *values, bool *isnull, bool, void *indexer)
{
	static_cast<TableIndexer *>(indexer)->add(storable_row(*tid), values[0], isnull[0]);
}

uint32 write_first_segment(Relation index, TableIndexer &indexer)
{
	BulkWriter writer(index, kFirstSegment);
	const Segment segment = indexer.write(writer);
	writer.finish();
	change_meta(index, [&](MetaPage &meta) {
		meta.dimensions = indexer.dimensions();
		meta.blocks = RelationGetNumberOfBlocks(index);
		if (segment.documents > 0)
			meta.segments.entries[meta.segments.count++] = segment;
	});
	return segment.documents;
}

} /* namespace */

IndexBuildResult *inverted_build(Relation heap, Relation index, IndexInfo *index_info)
{
	if (RelationGetNumberOfBlocks(index) != 0)
		elog(ERROR, "index \"%s\" already contains data", RelationGetRelationName(index));
	pages::require_sound_opclass(index, kMethod.name);
	pages::place_at_commit(pages::placement_of(index));
	auto *result = static_cast<IndexBuildResult *>(palloc0(sizeof(IndexBuildResult)));
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "inverted build", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	write_empty_index(index, MAIN_FORKNUM);
	TableIndexer indexer(index);
	pgstat_progress_update_param(PROGRESS_CREATEIDX_SUBPHASE, kLoadingPhase);
	result->heap_tuples =
		table_index_build_scan(heap, index, index_info, false, true, index_table_row, &indexer, nullptr);
	pgstat_progress_update_param(PROGRESS_CREATEIDX_SUBPHASE, kWritingPhase);
	result->index_tuples = write_first_segment(index, indexer);
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
	return result;
}

void inverted_build_empty(Relation index)
{
	write_empty_index(index, INIT_FORKNUM);
}

char *inverted_build_phase_name(int64 phase)
{
	const char *const names[] = {nullptr, "initializing", "loading tuples", "writing pages"};
	return phase >= 0 && phase <= kWritingPhase ? const_cast<char *>(names[phase]) : nullptr;
}

} /* namespace vecext::inverted */
