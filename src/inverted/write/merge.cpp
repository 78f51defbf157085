/*
 * merge.cpp: see merge.h.
 */
#include <algorithm>
#include <optional>
#include <utility>

#include "inverted/write/merge.h"

#include "inverted/pages/options.h"
#include "inverted/pages/pending.h"
#include "inverted/pages/segment_reader.h"
#include "inverted/write/dense_builder.h"
#include "inverted/write/free_pages.h"
#include "inverted/write/merge_size.h"
#include "inverted/write/scratch_pages.h"
#include "inverted/write/segment_builder.h"
#include "inverted/write/survey.h"
#include "pages/free_space.h"
#include "pages/merge_room.h"
#include "pg/arena.h"
#include "pg/injection.h"

namespace vecext::inverted {

namespace {

struct Compaction {
	SegmentList inputs;
	MergeSize size;
};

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

/* Interrupts itself for flushes. Otherwise searches would slow down, and insertions would stall,
 * for as long as a large merge takes. */
class CompactionWriter final : public SegmentWriter {
public:
	CompactionWriter(Relation index, const Compaction &compaction, void (*on_progress)(Relation))
		: SegmentWriter(index, kCompaction), compaction_(compaction), on_progress_(on_progress)
	{
	}

	void write(postings::Block block, PageKind kind, const uint8_t *content, size_t size) override
	{
		SegmentWriter::write(block, kind, content, size);
		count_page();
	}

	void report_progress() override
	{
		check_interrupts();
		count_page();
	}

private:
	void count_page()
	{
		if (++written_ % kPagesBetweenFlushes != 0)
			return;
		PAUSE_POINT("inverted_compact");
		if (on_progress_ != nullptr)
			on_progress_(index_);
		if (const Backlog backlog = read_backlog(index_); backlog.size() >= pending_limit(index_, backlog))
			flush_beside(index_, compaction_, {.report_level = DEBUG1});
	}

	static constexpr uint64 kPagesBetweenFlushes = 256;

	const Compaction &compaction_;
	void (*on_progress_)(Relation);
	uint64 written_ = 0;
};

template <class Work> void in_merge_context(Work work)
{
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "inverted merge", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	work();
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
}

/* Returns the number of rows read. Killed rows stay, because a standby may still see them. */
template <class Builder> uint64 fill_builder(Builder &builder, PendingReader &reader, uint64 most_rows)
{
	uint64 rows = 0;
	for (PendingRow row; rows < most_rows && !builder.is_full() && reader.next(&row); rows++) {
		if (!row.entry.is_removed())
			builder.add(row.entry.row(), row, row.entry.is_null());
	}
	return rows;
}

Size quarter_of_memory()
{
	return static_cast<Size>(maintenance_work_mem) * 1024 / 4;
}

Segment write_flush(SegmentWriter &writer, SegmentBuilder &builder, const SegmentList &inputs)
{
	if (inputs.count == 0)
		return builder.write(writer, writer.number(), SegmentUse::kSearched);
	ScratchPages scratch(scratch_memory(ValueKind::kSparse));
	const postings::MergeInput fresh = {&scratch, builder.write(scratch, 0, SegmentUse::kTemporary)};
	const Segment segment = writer.merge(inputs, &fresh);
	scratch.close();
	return segment;
}

Segment write_flush(SegmentWriter &writer, DenseBuilder &builder, const SegmentList &inputs)
{
	return writer.merge(inputs, builder);
}

struct Flushed {
	uint64 read = 0, moved = 0;
};

struct Flush {
	uint64 most_rows;
	const SegmentList *claimed;
	uint64 most_joined_pages = kMostFlushPages;

	SegmentList inputs_for(const MetaPage &meta, uint64 rows) const
	{
		return choose_for_flush(meta.segments, *claimed, rows, meta.kind(), most_joined_pages);
	}
};

/* Leaves out the segments of a flush, and then halves its rows, until it has room beside a running compaction. Null if
 * even a few rows have none. */
std::optional<Flush> fit_flush(Relation index, Flush flush, const MergeSize &running, const MergeRules &rules)
{
	constexpr uint64 kFewestPages = 8;
	const MetaPage meta = read_meta(index);
	const Backlog backlog = read_backlog(index);
	for (;;) {
		const double share = static_cast<double>(flush.most_rows) / static_cast<double>(Max(backlog.rows, uint64{1}));
		const PendingPart part = {flush.most_rows, static_cast<uint64>(share * static_cast<double>(backlog.pages)) + 1};
		MergeSize size = size_of_merge(index, meta, flush.inputs_for(meta, part.rows), part);
		size.temporary += size.temporary > 0 ? running.temporary : 0;
		const Shortage shortage = find_shortage(index, size);
		if (shortage == Shortage::kNone && size.read <= rules.most_pages)
			return flush;
		if (std::exchange(flush.most_joined_pages, 0) > 0)
			continue;
		flush.most_rows /= 2;
		if (part.pages <= kFewestPages || flush.most_rows == 0) {
			if (shortage != Shortage::kNone)
				report_shortage(rules.report_level, index, size, shortage);
			return std::nullopt;
		}
	}
}

/* Flushes as many rows as the builder takes. */
template <class Builder>
void flush_into(Builder &builder, Relation index, const MetaPage &before, const Flush &flush, Flushed *total)
{
	PendingReader reader(index, before);
	const uint64 rows = fill_builder(builder, reader, flush.most_rows);
	raise_if_damaged(index, reader.status());
	if (rows == 0)
		raise_if_damaged(index, Status::error(ErrorKind::kCorruption, "the count of pending rows is wrong"));
	total->read += rows;
	total->moved += builder.documents();

	const SegmentList inputs = flush.inputs_for(before, builder.documents());
	SegmentWriter writer(index, kFlush);
	writer.publish(write_flush(writer, builder, inputs), inputs, [&](MetaPage &meta) {
		meta.head = reader.position();
		meta.merged_rows += rows;
		if constexpr (std::is_same_v<Builder, DenseBuilder>)
			builder.publish_centre(meta);
	});
}

void flush_once(Relation index, const Flush &flush, Flushed *total)
{
	const MetaPage before = read_meta(index);
	if (is_dense(before.kind())) {
		DenseBuilder builder(index, before);
		flush_into(builder, index, before, flush, total);
	} else {
		SegmentBuilder builder(pg::context_arena(CurrentMemoryContext), traits_of(before), 3 * quarter_of_memory());
		flush_into(builder, index, before, flush, total);
	}
}

Segment write_compaction(CompactionWriter &writer, Relation index, const MetaPage &meta, const SegmentList &inputs)
{
	if (!is_dense(meta.kind()))
		return writer.merge(inputs, nullptr);
	DenseBuilder builder(index, meta);
	return writer.merge(inputs, builder);
}

/* If all dense vectors were replaced, the file holds the old segments, the backlog and its new segment at once. With
 * two flushes, the second reuses the pending pages of the first. */
bool is_flushed_in_halves(const MetaPage &meta, const Backlog &backlog)
{
	uint64 pages = 0;
	for (const Segment &segment : meta.segments.all())
		pages += segment.pages;
	return backlog.is_dense && backlog.pages > std::max(pages / 3, kMostStepPages / 3) && backlog.pages < pages;
}

uint64 flush_beside(Relation index, const Compaction &running, const MergeRules &rules)
{
	const Backlog backlog = read_backlog(index);
	const uint64 rows = backlog.awaits_more_rows() ? 0 : backlog.rows;
	const uint64 at_once = is_flushed_in_halves(read_meta(index), backlog) ? (rows + 1) / 2 : rows;
	Flushed total;
	while (total.read < rows && pages::has_room_to_merge()) {
		const Flush wanted = {std::min(at_once, rows - total.read), &running.inputs};
		const std::optional<Flush> flush = fit_flush(index, wanted, running.size, rules);
		if (!flush)
			break;
		in_merge_context([&] { flush_once(index, *flush, &total); });
	}
	return total.moved;
}

/* An empty centre leaves the index without one, unless a row has just come. The metapage's lock keeps insertions out,
 * so each pending code is known to be of one centre or the other. */
void replace_centre(Relation index, std::span<const uint8> centre)
{
	SegmentWriter writer(index, kCompaction);
	const CentrePlace place = centre.empty() ? CentrePlace{} : write_centre(writer, writer.number(), centre);
	writer.publish({}, {}, [&](MetaPage &meta) {
		Assert(meta.has_centre() && !meta.has_former_centre());
		const Buffer tail = lock_tail(index, meta, BUFFER_LOCK_SHARE);
		const uint64 pending = backlog_of(meta, BufferGetPage(tail)).rows;
		UnlockReleaseBuffer(tail);
		if (centre.empty() && pending > 0)
			return;
		meta.former_rows = meta.merged_rows + pending;
		meta.former_centre = std::exchange(meta.centre, place);
		meta.feature_flags |= kFormerCentreFeature;
	});
}

/* Frees the former centre if no code refers to it. Returns whether it did. */
bool free_former_centre(Relation index)
{
	const MetaPage before = read_meta(index);
	if (!before.has_former_centre() || before.merged_rows < before.former_rows ||
		choose_former(before.segments, before).count > 0)
		return false;
	change_meta(index, [](MetaPage &meta) {
		meta.former_centre = {};
		meta.feature_flags &= ~kFormerCentreFeature;
	});
	for (const BlockNumber block : before.former_centre.blocks)
		if (block != kMetaBlock && block < before.blocks)
			pages::record_free_page(index, block);
	return true;
}

bool has_centre_without_rows(Relation index, const MetaPage &meta)
{
	return meta.has_centre() && !meta.has_former_centre() && read_backlog(index).rows == 0 &&
		   std::ranges::none_of(meta.segments.all(), [](const Segment &segment) { return segment.terms > 0; });
}

/* Makes the compactions of one call. */
class Compactor {
public:
	Compactor(Relation index, const MergeRules &rules) : index_(index), rules_(rules) {}

	/* A change of the centre that was left unfinished comes first, because an index cannot have three. */
	void run(CompactionGoal goal)
	{
		const bool had_former_centre = read_meta(index_).has_former_centre();
		survey(goal);
		compact(goal);
		if (!free_former_centre(index_) || !had_former_centre)
			return;
		survey(goal);
		compact(goal);
		free_former_centre(index_);
	}

private:
	void survey(CompactionGoal goal)
	{
		const MetaPage meta = read_meta(index_);
		const bool keeps_pace = goal == CompactionGoal::kKeepPace;
		if (!is_dense(meta.kind()) || goal == CompactionGoal::kDropDead || !pages::has_room_to_merge() ||
			(keeps_pace && !is_survey_due(meta) && choose_among(meta.segments, meta, goal).count == 0))
			return;
		if (!keeps_pace && has_centre_without_rows(index_, meta))
			replace_centre(index_, {});
		in_merge_context([&] {
			const Survey found = take_survey(index_);
			if (goal != CompactionGoal::kOneSegment && meta.segments.count < kNeglectedSegments)
				limit_growth(found.staying_share);
			if (found.misfits)
				follow_rows(found.better_centre);
		});
		if (is_survey_due(meta))
			change_meta(index_, [](MetaPage &now) { now.surveyed_rows = now.merged_rows; });
	}

	/* Rows that wait for VACUUM would be written again, and the file would keep the room for them for good. New codes
	 * are worth more growth, because a busy table always has some such rows. */
	void limit_growth(double staying_share)
	{
		constexpr double kUsualShare = 0.9, kLeastShareForCodes = 0.7, kMostGrowth = 2.1;
		may_grow_for_codes_ = staying_share >= kLeastShareForCodes;
		if (staying_share >= kUsualShare)
			return;
		const PageCounts counts = count_pages(index_);
		const double allowed = (kMostGrowth * staying_share - 1) * static_cast<double>(counts.segments);
		most_written_ = std::max(static_cast<int64>(allowed), counts.free + counts.retired);
	}

	void follow_rows(std::span<const uint8> centre)
	{
		if (centre.empty()) {
			ereport(rules_.report_level,
					(errmsg("index \"%s\" needs REINDEX", RelationGetRelationName(index_)),
					 errdetail("Its rows lie far from the centre of their codes, so searches are slow. It cannot "
							   "code them again by itself, because its expression calls a user's function.")));
		} else if (has_room({0, centre.size() / postings::kPageBytes + 1, 0})) {
			replace_centre(index_, centre);
			flush_pending(index_, rules_);
		}
	}

	/* Steady insertions could keep the goal out of reach, so the rounds are counted. */
	void compact(CompactionGoal goal)
	{
		for (uint32 round = 0; round < 2 * kMaxSegments; round++) {
			const MetaPage meta = read_meta(index_);
			const Compaction next = choose(meta, goal);
			if (next.inputs.count == 0 || !pages::has_room_to_merge(next.size.read))
				return;
			in_merge_context([&] {
				CompactionWriter writer(index_, next, rules_.on_progress);
				writer.publish(write_compaction(writer, index_, meta, next.inputs), next.inputs, [](MetaPage &) {});
			});
			rules_.most_pages -= next.size.read;
			if (next.inputs.count == meta.segments.count && goal == CompactionGoal::kOneSegment)
				goal = CompactionGoal::kBalance;
		}
	}

	static SegmentList choose_among(const SegmentList &offered, const MetaPage &meta, CompactionGoal goal)
	{
		const SegmentList inputs = choose_for_compaction(offered, goal, meta.kind());
		return inputs.count > 0 || goal == CompactionGoal::kDropDead ? inputs : choose_former(offered, meta);
	}

	/* While a compaction is too large, its largest input is left alone, and the policy chooses among the others. */
	Compaction choose(const MetaPage &meta, CompactionGoal goal)
	{
		for (SegmentList offered = meta.segments;;) {
			const SegmentList inputs = choose_among(offered, meta, goal);
			const MergeSize size = size_of_merge(index_, meta, inputs);
			if (inputs.count == 0 ||
				(size.read <= rules_.most_pages && is_worth_its_pages(meta, inputs, size) && has_room(size)))
				return {inputs, size};
			const Segment *largest = offered.find(std::ranges::max(inputs.all(), {}, live_rows).number);
			offered.entries[largest - offered.entries] = offered.entries[offered.count - 1];
			offered.count--;
		}
	}

	bool is_worth_its_pages(const MetaPage &meta, const SegmentList &inputs, const MergeSize &size) const
	{
		return size.written <= most_written_ || (may_grow_for_codes_ && choose_former(inputs, meta).count > 0);
	}

	bool has_room(const MergeSize &size)
	{
		const Shortage shortage = find_shortage(index_, size);
		if (shortage != Shortage::kNone && !std::exchange(has_reported_, true))
			report_shortage(rules_.report_level, index_, size, shortage);
		return shortage == Shortage::kNone;
	}

	Relation index_;
	MergeRules rules_;
	uint64 most_written_ = UINT64_MAX; /* pages, by one compaction */
	bool may_grow_for_codes_ = true;
	bool has_reported_ = false;
};

} /* namespace */

uint64 flush_pending(Relation index, const MergeRules &rules)
{
	return flush_beside(index, {}, rules);
}

void flush_step(Relation index, const MergeRules &rules)
{
	constexpr uint64 kPendingPages = kMostStepPages / 3 - 1, kMostRows = 4096;
	const Backlog backlog = read_backlog(index);
	if (backlog.rows == 0 || backlog.awaits_more_rows() || !pages::has_room_to_merge())
		return;
	const uint64 rows = backlog.rows * kPendingPages / Max(backlog.pages, kPendingPages);
	const SegmentList none = {};
	const Flush wanted = {std::clamp<uint64>(rows, 1, kMostRows), &none, kMostStepPages / 3 * 2};
	Flushed total;
	if (const std::optional<Flush> flush = fit_flush(index, wanted, {}, rules))
		in_merge_context([&] { flush_once(index, *flush, &total); });
}

void compact_segments(Relation index, CompactionGoal goal, const MergeRules &rules)
{
	if (read_meta(index).writing[kCompaction] != 0)
		recover_pages(index);
	Compactor(index, rules).run(goal);
}

} /* namespace vecext::inverted */
