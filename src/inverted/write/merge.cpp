/*
 * merge.cpp: the flushes of merge.h.
 */
#include <algorithm>
#include <optional>
#include <utility>

#include "inverted/write/merge.h"

#include "inverted/pages/pending.h"
#include "inverted/write/merge_writer.h"
#include "inverted/write/scratch_pages.h"
#include "pages/merge_room.h"

namespace vecext::inverted {

namespace {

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
	uint64 written_pages = 0; /* an estimate of fit_flush() */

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
		flush.written_pages = size.written;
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
	if (flush.claimed->count == 0)
		recover_pages_for_merge(index, flush.written_pages);
	const MetaPage before = read_meta(index);
	if (is_dense(before.kind())) {
		DenseBuilder builder(index, before);
		flush_into(builder, index, before, flush, total);
	} else {
		SegmentBuilder builder(pg::context_arena(CurrentMemoryContext), traits_of(before), 3 * quarter_of_memory());
		flush_into(builder, index, before, flush, total);
	}
}

/* If all dense vectors were replaced, the file holds the old segments, the backlog and its new segment at once. With
 * two flushes, the second reuses the pending pages of the first. A worker may have flushed a part already, so the
 * largest backlog that is flushed whole is about half of the largest of all. */
bool is_flushed_in_halves(const MetaPage &meta, const Backlog &backlog)
{
	uint64 pages = 0;
	for (const Segment &segment : meta.segments.all())
		pages += segment.pages;
	return backlog.is_dense && backlog.pages > std::max(pages, kMostStepPages) / 6 && backlog.pages < pages;
}

} /* namespace */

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

} /* namespace vecext::inverted */
