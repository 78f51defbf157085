/*
 * build.cpp: ambuild, which indexes a whole table as one segment.
 *
 * Rows are gathered in maintenance_work_mem. Whenever that is full, they go to a temporary file as a
 * segment of their own. These parts are merged at the end, in several passes if memory is short.
 *
 * Dense vectors have a builder that needs no parts. A table of them gets a new segment whenever one is full. Their
 * centre comes from the first rows. If a fair sample of all rows disagrees, the build starts again with that.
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
#include "inverted/write/dense_builder.h"
#include "inverted/write/scratch_pages.h"
#include "inverted/write/segment_builder.h"
#include "inverted/write/survey.h"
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
	if (is_dense(meta.kind()))
		meta.dimensions = Max(TupleDescAttr(RelationGetDescr(index), 0)->atttypmod, kNoDimensions);
	if (is_text(meta.kind())) {
		const filter::TextOptions &tokens = types::token_options(text_parameters(index));
		meta.feature_flags |= kVocabularyFeature | (tokens.phrase_matching ? kPairsFeature : 0);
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

void add_built_segment(Relation index, MetaPage &meta, const Segment &segment, int64 dimensions)
{
	meta.dimensions = dimensions;
	meta.blocks = RelationGetNumberOfBlocks(index);
	meta.next_number = Max(meta.next_number, segment.number + 1);
	if (segment.documents > 0)
		meta.segments.entries[meta.segments.count++] = segment;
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

	void add(postings::Row row, Datum datum, bool is_null)
	{
		MemoryContext caller = MemoryContextSwitchTo(row_context_);
		const ArenaVector<IndexedValue> entries = maker_.entries_of(row, datum, is_null);
		MemoryContextSwitchTo(caller);
		for (const IndexedValue &value : entries)
			add_entry(row, value);
		MemoryContextReset(row_context_);
		pgstat_progress_update_param(PROGRESS_CREATEIDX_TUPLES_DONE, ++rows_);
	}

	static bool starts_again() { return false; }

	/* Returns the number of entries. */
	int64 finish()
	{
		BulkWriter writer(index_, kFirstSegment);
		const Segment segment = write(writer);
		writer.finish();
		change_meta(index_, [&](MetaPage &meta) { add_built_segment(index_, meta, segment, dimensions_); });
		return segment.documents;
	}

private:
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

/* A fair sample of the vectors that it is offered. It lies in the memory context of its constructor. */
class VectorSample {
public:
	VectorSample() { values_.init(pg::context_arena(CurrentMemoryContext), 0); }

	void offer(const DenseContent &dense)
	{
		const uint32 dimensions = dense.values.size();
		if (dimensions == 0 || dense.kind != ivf::RowKind::kCoded)
			return;
		if (places_.seen() == 0) {
			places_ = {rows_to_sample(dimensions), 1};
			values_.reserve(rows_to_sample(dimensions) * dimensions);
		}
		if (const uint32 place = places_.next(); place < places_.filled()) {
			values_.resize(places_.filled() * dimensions);
			std::ranges::copy(dense.values, &values_[place * dimensions]);
		}
	}

	std::span<const float> values() const { return values_; }

private:
	ReservoirSample places_{0, 0};
	ArenaVector<float> values_;
};

class DenseIndexer {
public:
	explicit DenseIndexer(Relation index)
		: index_(index), maker_(index), dimensions_(read_meta(index).dimensions),
		  work_context_(AllocSetContextCreate(CurrentMemoryContext, "inverted build work", ALLOCSET_DEFAULT_SIZES)),
		  row_context_(AllocSetContextCreate(CurrentMemoryContext, "inverted build row", ALLOCSET_DEFAULT_SIZES))
	{
		begin_segment();
	}

	/* The last segments take all rows that are left, so that flushes find free slots. */
	void add(postings::Row row, Datum datum, bool is_null)
	{
		MemoryContext caller = MemoryContextSwitchTo(row_context_);
		const IndexedValue value = maker_.entries_of(row, datum, is_null)[0];
		check_fits_dimensions(index_, dimensions_, value);
		dimensions_ = dimensions_with(dimensions_, value);
		MemoryContextSwitchTo(work_context_);
		sample_.offer(value.dense);
		if (builder_->is_full() && number_ < kMaxSegments * 3 / 4 && !centre_misfits()) {
			write_segment();
			begin_segment();
		}
		if (centre_ != Centre::kMisfit)
			builder_->add(row, value, is_null);
		MemoryContextSwitchTo(caller);
		MemoryContextReset(row_context_);
		pgstat_progress_update_param(PROGRESS_CREATEIDX_TUPLES_DONE, ++rows_);
	}

	/* If so, all rows must be added once more. */
	bool starts_again()
	{
		if (!centre_misfits())
			return false;
		builder_->discard();
		number_ = kFirstSegment - 1;
		rows_ = 0;
		begin_segment();
		MemoryContext caller = MemoryContextSwitchTo(work_context_);
		builder_->learn_centre(sample_.values(), dimensions_);
		MemoryContextSwitchTo(caller);
		centre_ = Centre::kKept;
		return true;
	}

	int64 finish()
	{
		MemoryContext caller = MemoryContextSwitchTo(work_context_);
		builder_->give_back_few_vectors(
			[&](postings::Row row, const IndexedValue &value) { append_row(index_, row, value); });
		write_segment();
		MemoryContextSwitchTo(caller);
		return rows_;
	}

private:
	enum class Centre : uint8 { kUntested, kKept, kMisfit };

	/* It is tested once, before a segment is written. The bound is well below that of a later survey. */
	bool centre_misfits()
	{
		constexpr double kMostMisfit = 1.15;
		if (const ivf::Coder *coder = builder_->coder(); centre_ == Centre::kUntested && coder != nullptr)
			centre_ =
				pg::value_or_raise(coder->misfit(sample_.values())) > kMostMisfit ? Centre::kMisfit : Centre::kKept;
		return centre_ == Centre::kMisfit;
	}

	void begin_segment()
	{
		MemoryContextReset(work_context_);
		MemoryContext caller = MemoryContextSwitchTo(work_context_);
		builder_ = new (palloc(sizeof(DenseBuilder))) DenseBuilder(index_, read_meta(index_));
		MemoryContextSwitchTo(caller);
		number_++;
	}

	void write_segment()
	{
		centre_ = Centre::kKept;
		BulkWriter writer(index_, number_);
		const Segment segment = builder_->write(writer, number_);
		writer.finish();
		change_meta(index_, [&](MetaPage &meta) {
			add_built_segment(index_, meta, segment, dimensions_);
			builder_->publish_centre(meta);
		});
	}

	Relation index_;
	EntryMaker maker_;
	int64 dimensions_;
	MemoryContext work_context_, row_context_;
	DenseBuilder *builder_ = nullptr;
	VectorSample sample_;
	Centre centre_ = Centre::kUntested;
	uint64 number_ = kFirstSegment - 1; /* of the builder's segment */
	int64 rows_ = 0;
};

template <class Indexer> IndexBuildResult index_table(Relation heap, Relation index, IndexInfo *index_info)
{
	const auto add_row = [](Relation, ItemPointer tid, Datum *values, bool *isnull, bool, void *state) {
		static_cast<Indexer *>(state)->add(storable_row(*tid), values[0], isnull[0]);
	};
	Indexer indexer(index);
	pgstat_progress_update_param(PROGRESS_CREATEIDX_SUBPHASE, kLoadingPhase);
	double rows = 0;
	do
		rows = table_index_build_scan(heap, index, index_info, false, true, add_row, &indexer, nullptr);
	while (indexer.starts_again());
	pgstat_progress_update_param(PROGRESS_CREATEIDX_SUBPHASE, kWritingPhase);
	return {rows, static_cast<double>(indexer.finish())};
}

} /* namespace */

IndexBuildResult *inverted_build(Relation heap, Relation index, IndexInfo *index_info)
{
	if (RelationGetNumberOfBlocks(index) != 0)
		elog(ERROR, "index \"%s\" already contains data", RelationGetRelationName(index));
	pages::require_sound_opclass(index, kMethod.name);
	if (index_info->ii_ExclusionOps != nullptr)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("access method \"inverted\" does not support exclusion constraints")));
	check_text_fields(index);
	pages::place_at_commit(pages::placement_of(index));
	auto *result = static_cast<IndexBuildResult *>(palloc0(sizeof(IndexBuildResult)));
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "inverted build", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	write_empty_index(index, MAIN_FORKNUM);
	*result = is_dense(opclass_traits(index).kind) ? index_table<DenseIndexer>(heap, index, index_info)
												   : index_table<TableIndexer>(heap, index, index_info);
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
