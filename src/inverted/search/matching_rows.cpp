/*
 * matching_rows.cpp: see matching_rows.h.
 */
#include <algorithm>
#include <new>
#include <utility>

#include "inverted/search/matching_rows.h"

extern "C" {
#include "access/visibilitymap.h"
#include "access/xact.h"
#include "storage/predicate.h"
}

#include "inverted/pages/pending.h"
#include "inverted/pages/segment_reader.h"
#include "inverted/search/retry.h"
#include "pg/injection.h"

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

template <class Use> auto visitor_of_unkilled(Use &use)
{
	return [&use, include_killed = TransactionStartedDuringRecovery()](MatchList matches) {
		for (const postings::Match &match : matches)
			if (include_killed || !match.entry.is_killed())
				use(match.entry.row(), match.is_certain);
	};
}

/* Calls one of the two with (row, is_certain). */
template <class UseStored, class UsePending>
Status read_matches(Relation index, const MetaPage &meta, const postings::Condition *condition, UseStored &use_stored,
					UsePending &use_pending)
{
	auto visit_stored = visitor_of_unkilled(use_stored);
	auto visit_pending = visitor_of_unkilled(use_pending);
	SegmentReader reader(index, meta);
	for (const Segment &segment : meta.segments.all())
		if (Status status = visit_segment_matches(reader, segment, condition, visit_stored); !status.is_ok())
			return status;
	return visit_pending_matches(index, meta, condition, visit_pending);
}

/* Calls use(row, is_certain). A row comes again for another of its entries, and after a merge. */
template <class Use> void for_each_match(Relation index, const postings::Condition *condition, Use use)
{
	MetaPage meta = read_meta(index);
	const auto read = [&] { return read_matches(index, meta, condition, use, use); };
	retry_after_merges(index, meta, read(), read);
}

/* Whether all segments of an earlier metapage are still in use, and have lost no row. */
bool has_kept_rows(Relation index, const MetaPage &earlier)
{
	const MetaPage meta = read_meta(index);
	return std::ranges::all_of(earlier.segments.all(), [&](const Segment &segment) {
		const Segment *now = meta.segments.find(segment.number);
		return now != nullptr && now->dead == segment.dead;
	});
}

struct VisiblePages {
	Relation heap;
	Snapshot snapshot;
	Buffer map = InvalidBuffer;
	BlockNumber last = InvalidBlockNumber;
	bool has_last = false;

	bool has(BlockNumber block)
	{
		if (std::exchange(last, block) == block)
			return has_last;
		PAUSE_POINT("inverted_count");
		/* An index-only scan takes the same lock. */
		if (IsolationIsSerializable())
			PredicateLockPage(heap, block, snapshot);
		return has_last = VM_ALL_VISIBLE(heap, block, &map);
	}
};

} /* namespace */

const postings::Condition *overlap_condition(Relation index, const bm25::TextQuery &query)
{
	if (!fits_query(index, query))
		return nullptr;
	const Arena arena = pg::context_arena(CurrentMemoryContext);
	auto *condition =
		new (arena.allocate<postings::Condition>(1)) postings::Condition(bm25::condition_of(query, arena));
	if (query.match == nullptr)
		return condition;
	const filter::TextOptions &tokens = types::token_options(query.parameters);
	const bm25::Pairs pairs = read_meta(index).has_pairs() ? bm25::Pairs::kStored : bm25::Pairs::kOmitted;
	types::run_in_core(
		[&] { *condition = bm25::for_index(*query.match, tokens, pairs, pg::throwing_arena(CurrentMemoryContext)); });
	return condition;
}

const postings::Condition *overlap_condition(Relation index, Datum operand)
{
	using postings::Condition;
	const Arena arena = pg::context_arena(CurrentMemoryContext);
	if (is_text(opclass_traits(index).kind))
		return overlap_condition(index, types::textquery_from(operand));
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
	for_each_match(index, condition, [this](postings::Row row, bool is_certain) { add(row, is_certain); });
	put_in_order();
}

/* VACUUM may remove a dead row after its entry was read, and then mark the page as visible. The metapage shows
 * that afterwards, but only for the rows of segments. */
uint64 MatchingRows::count_or_collect(Relation index, const postings::Condition *condition, Relation heap,
									  Snapshot snapshot)
{
	rows_.init(pg::context_arena(CurrentMemoryContext), 128);
	VisiblePages visible = {heap, snapshot};
	uint64 counted = 0;
	const auto keep = [this](postings::Row row, bool is_certain) { add(row, is_certain); };
	const auto count = [&](postings::Row row, bool is_certain) {
		if (is_certain && visible.has(row.block))
			counted++;
		else
			add(row, is_certain);
	};
	constexpr int kTries = 3;
	bool holds = false;
	for (int i = 0; i < kTries && !holds; i++) {
		rows_.clear();
		counted = 0;
		visible.last = InvalidBlockNumber;
		const MetaPage meta = read_meta(index);
		holds = read_matches(index, meta, condition, count, keep).is_ok() && has_kept_rows(index, meta);
	}
	if (BufferIsValid(visible.map))
		ReleaseBuffer(visible.map);
	if (!holds) {
		collect(index, condition);
		return 0;
	}
	put_in_order();
	return counted;
}

void MatchingRows::add(postings::Row row, bool is_certain)
{
	if (rows_.size() == postings::kMaxDocuments)
		ereport(ERROR, (errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
						errmsg("an index scan cannot have more than %u matches", rows_.size())));
	rows_.push_back(address_of(row) << 1 | (is_certain ? 0 : kDoubt));
}

void MatchingRows::put_in_order()
{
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
