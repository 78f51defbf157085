/*
 * matching_rows.cpp: see matching_rows.h.
 */
#include <algorithm>
#include <new>
#include <utility>

#include "inverted/search/matching_rows.h"

extern "C" {
#include "access/xact.h"
}

#include "inverted/pages/pending.h"
#include "inverted/pages/segment_reader.h"
#include "inverted/search/retry.h"

namespace vecext::inverted {

namespace {

using MatchList = std::span<const postings::Match>;

template <class Visit>
Status visit_pending_matches(Relation index, const MetaPage &meta, const postings::Condition *condition, Visit &visit)
{
	PendingReader reader(index, meta);
	for (PendingRow row = {}; reader.next(&row);) {
		CHECK_FOR_INTERRUPTS();
		const auto verdict =
			condition != nullptr ? postings::judge(*condition, row.vector, row.words) : postings::Verdict::kMaybe;
		const postings::Match match = {row.entry, verdict == postings::Verdict::kYes};
		if (verdict != postings::Verdict::kNo && !row.entry.is_removed())
			visit(MatchList(&match, 1));
	}
	return reader.status();
}

template <class Visit>
Status visit_segment_matches(SegmentReader &reader, const Segment &segment, const postings::Condition *condition,
							 Visit &visit)
{
	const auto call = [](void *context, MatchList matches) { (*static_cast<Visit *>(context))(matches); };
	if (condition != nullptr)
		return postings::visit_matches(pg::context_arena(CurrentMemoryContext), reader, segment, *condition,
									   {call, &visit});
	return visit_row_map(reader, segment, [&](const RowMapPage &page) {
		for (uint32 slot = 0; slot < page.count; slot++)
			if (const postings::Match match = {postings::read_row(page.content, slot), false};
				!match.entry.is_removed())
				visit(MatchList(&match, 1));
	});
}

/* Calls use(row, is_certain). A row comes again for another of its entries, and after a merge. */
template <class Use> void for_each_match(Relation index, const postings::Condition *condition, Use use)
{
	auto visit = [&use, include_killed = TransactionStartedDuringRecovery()](MatchList matches) {
		for (const postings::Match &match : matches)
			if (include_killed || !match.entry.is_killed())
				use(match.entry.row(), match.is_certain);
	};
	MetaPage meta = read_meta(index);
	const auto read = [&] {
		SegmentReader reader(index, meta);
		for (const Segment &segment : meta.segments.all())
			if (Status status = visit_segment_matches(reader, segment, condition, visit); !status.is_ok())
				return status;
		return visit_pending_matches(index, meta, condition, visit);
	};
	retry_after_merges(index, meta, read(), read);
}

} /* namespace */

const postings::Condition *overlap_condition(Relation index, Datum operand)
{
	using postings::Condition;
	const Arena arena = pg::context_arena(CurrentMemoryContext);
	if (is_text(opclass_traits(index).kind)) {
		const bm25::TextQuery query = types::textquery_from(operand);
		if (!fits_query(index, query))
			return nullptr;
		const bool uses_pairs = query.match != nullptr && read_meta(index).has_pairs();
		return new (arena.allocate<Condition>(1))
			Condition(uses_pairs ? bm25::with_pairs(*query.match, arena) : bm25::condition_of(query, arena));
	}
	const IndexedValue value = indexed_value(operand, false);
	if (dimensions_with(read_meta(index).dimensions, value) == kMixedDimensions)
		return nullptr;
	auto *nodes = arena.allocate<Condition>(1 + value.vector.count);
	nodes[0] = {.kind = Condition::kAny, .first = nodes + 1, .count = value.vector.count};
	for (uint32 i = 0; i < value.vector.count; i++)
		nodes[1 + i] = {Condition::kKey, value.vector.keys[i]};
	return nodes;
}

int64 add_matching_rows(Relation index, const postings::Condition *condition, TIDBitmap *bitmap)
{
	ItemPointerData certain[256];
	int count = 0;
	int64 total = 0;
	for_each_match(index, condition, [&](postings::Row row, bool is_certain) {
		total++;
		certain[count] = tid_of(row);
		if (!is_certain)
			tbm_add_tuples(bitmap, certain + count, 1, true);
		else if (++count == lengthof(certain))
			tbm_add_tuples(bitmap, certain, std::exchange(count, 0), false);
	});
	tbm_add_tuples(bitmap, certain, count, false);
	return total;
}

double matching_share(Relation index, const postings::Condition &condition)
{
	/* Fewer pending rows are taken to be like the others. */
	constexpr double kTellingShare = 0.1;
	double matches = 0, entries = 0;
	MetaPage meta = read_meta(index);
	const auto read = [&] {
		matches = entries = 0;
		SegmentReader reader(index, meta);
		for (const Segment &segment : meta.segments.all()) {
			entries += segment.documents;
			if (Status status = postings::estimate_matches(pg::context_arena(CurrentMemoryContext), reader, segment,
														   condition, &matches);
				!status.is_ok())
				return status;
		}
		const auto pending = static_cast<double>(read_backlog(index).rows);
		if (pending < kTellingShare * entries)
			return Status::ok();
		entries += pending;
		auto count = [&matches](MatchList) { matches++; };
		return visit_pending_matches(index, meta, &condition, count);
	};
	retry_after_merges(index, meta, read(), read);
	return entries > 0 ? std::min(matches / entries, 1.0) : -1;
}

void MatchingRows::collect(Relation index, const postings::Condition *condition)
{
	rows_.init(pg::context_arena(CurrentMemoryContext), 128);
	for_each_match(index, condition, [this](postings::Row row, bool is_certain) {
		if (rows_.size() == postings::kMaxDocuments)
			ereport(ERROR, (errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
							errmsg("an index scan cannot have more than %u matches", rows_.size())));
		rows_.push_back(address_of(row) << 1 | (is_certain ? 0 : kDoubt));
	});
	if (!std::ranges::is_sorted(rows_))
		std::ranges::sort(rows_, [](uint64 a, uint64 b) {
			CHECK_FOR_INTERRUPTS();
			return a < b;
		});
	rows_.resize(std::ranges::unique(rows_, {}, [](uint64 row) { return row >> 1; }).begin() - rows_.begin());
}

void MatchingRows::intersect(const MatchingRows &other)
{
	uint32 kept = 0;
	for (uint32 i = 0; i < size(); i++) {
		CHECK_FOR_INTERRUPTS();
		if (const postings::Verdict verdict = other.judge(row(i)); verdict != postings::Verdict::kNo)
			rows_[kept++] = rows_[i] | (verdict == postings::Verdict::kYes ? 0 : kDoubt);
	}
	rows_.resize(kept);
}

postings::Verdict MatchingRows::judge(postings::Row row) const
{
	const uint64 *found = std::ranges::lower_bound(rows_, address_of(row) << 1);
	if (found == rows_.end() || *found >> 1 != address_of(row))
		return postings::Verdict::kNo;
	return (*found & kDoubt) != 0 ? postings::Verdict::kMaybe : postings::Verdict::kYes;
}

} /* namespace vecext::inverted */
