/*
 * compaction.cpp: compact_segments() of merge.h, with the change of a centre.
 */
#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "inverted/write/merge.h"

#include "inverted/pages/options.h"
#include "inverted/pages/pending.h"
#include "inverted/write/merge_writer.h"
#include "inverted/write/survey.h"
#include "pages/free_space.h"
#include "pages/merge_room.h"

namespace vecext::inverted {

namespace {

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

Segment write_compaction(CompactionWriter &writer, Relation index, const MetaPage &meta, const SegmentList &inputs)
{
	if (!is_dense(meta.kind()))
		return writer.merge(inputs, nullptr);
	DenseBuilder builder(index, meta);
	return writer.merge(inputs, builder);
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
		const uint64 appended = meta.merged_rows + read_backlog(index_).rows;
		const bool keeps_pace = goal == CompactionGoal::kKeepPace, is_due = is_survey_due(meta, appended);
		if (!is_dense(meta.kind()) || goal == CompactionGoal::kDropDead || !pages::has_room_to_merge() ||
			(keeps_pace && !is_due && choose_among(meta.segments, meta, goal).count == 0))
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
		if (is_due)
			change_meta(index_, [&](MetaPage &now) { now.surveyed_rows = appended; });
	}

	/* Rows that wait for VACUUM would be written again, and the file would keep the room for them for good. New codes
	 * are worth more growth, because a busy table always has some such rows. */
	void limit_growth(double staying_share)
	{
		constexpr double kUsualShare = 0.9, kLeastShareForCodes = 0.7, kMostGrowth = 2.1;
		may_grow_for_codes_ = staying_share >= kLeastShareForCodes;
		if (staying_share < kUsualShare)
			most_used_ = std::llround(kMostGrowth * staying_share * static_cast<double>(count_pages(index_).segments));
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
			recover_pages_for_merge(index_, next.size.written);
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

	/* The pages are counted now, because flushes have taken some since the survey. Half of the free ones are left to
	 * the insertions that come meanwhile. */
	bool is_worth_its_pages(const MetaPage &meta, const SegmentList &inputs, const MergeSize &size) const
	{
		if (!most_used_ || (may_grow_for_codes_ && choose_former(inputs, meta).count > 0))
			return true;
		const PageCounts counts = count_pages(index_);
		const int64 allowed = *most_used_ - counts.segments - counts.pending;
		return static_cast<int64>(size.written) <= std::max(allowed, (counts.free + counts.retired) / 2);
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
	std::optional<int64> most_used_; /* pages to which a compaction may extend the file */
	bool may_grow_for_codes_ = true;
	bool has_reported_ = false;
};

} /* namespace */

void compact_segments(Relation index, CompactionGoal goal, const MergeRules &rules)
{
	if (read_meta(index).writing[kCompaction] != 0)
		recover_pages(index);
	Compactor(index, rules).run(goal);
}

} /* namespace vecext::inverted */
