/*
 * max_sim_search.cpp: see max_sim_search.h.
 */
#include <algorithm>
#include <cmath>

#include "inverted/search/max_sim_search.h"

extern "C" {
#include "access/xact.h"
}

#include "inverted/pages/hints.h"
#include "inverted/pages/pending.h"
#include "inverted/pages/segment_reader.h"
#include "inverted/search/retry.h"
#include "pg/snapshot_age.h"

namespace vecext::inverted {

using candidates::kInfinity;

namespace {

/* Some dead rows may be NULLs, so this can be too low. */
double live_points(const Segment &segment)
{
	return std::max<double>(live_rows(segment), segment.nulls) - segment.nulls;
}

} /* namespace */

/* The rank of the last row wanted among all estimates grows more slowly than its true rank. */
double candidates_for(double rows)
{
	return std::max(inverted_candidates * std::sqrt(std::max(rows / kUsualMaxSimRows, 1.0)), 2 * rows);
}

/* Leaves out the rows that were returned, and marks dead ones. */
class MaxSimSearch::Test final : public multivector::RowTest {
public:
	explicit Test(const MaxSimSearch &search) : search_(&search) {}

	void enter(const Segment &segment) { segment_ = segment.number; }

	bool may_pass(postings::Row row) override
	{
		return search_->table_->may_pass(tid_of(row)) && !std::ranges::binary_search(search_->taken_, address_of(row));
	}

	bool passes(postings::Row row, postings::Block map_block, uint32_t map_slot) override
	{
		return passes_or(row, [&] { kill_segment_row(search_->index_, segment_, map_block, map_slot); });
	}

	bool passes(const PendingRow &row)
	{
		return (include_killed ? !row.entry.is_removed() : row.entry.is_live()) && may_pass(row.entry.row()) &&
			   passes_or(row.entry.row(), [&] { kill_pending_row(search_->index_, row.place); });
	}

	const bool include_killed = TransactionStartedDuringRecovery();

private:
	template <class Kill> bool passes_or(postings::Row row, Kill kill)
	{
		const candidates::Verdict verdict = search_->table_->test(tid_of(row), false);
		if (verdict == candidates::Verdict::kDead && !include_killed)
			kill();
		return verdict == candidates::Verdict::kPasses;
	}

	const MaxSimSearch *search_;
	uint64 segment_ = 0;
};

MaxSimSearch::MaxSimSearch(Relation index, NullableDatum query, const MaxSimOptions &options, candidates::Table &table,
						   candidates::SearchStats &stats)
	: index_(index), options_(options), table_(&table), stats_(&stats),
	  work_context_(AllocSetContextCreate(CurrentMemoryContext, "inverted search", ALLOCSET_DEFAULT_SIZES))
{
	check_search_snapshot(table.snapshot);
	taken_.init(arena, 0);
	list_.documents.init(arena, 0);
	measured_.init(arena, 0);
	if (query.isnull)
		return;
	const multivector::RowsView rows = types::multivec_from(query.value)->view();
	const postings::Similarity similarity = opclass_traits(index).similarity;
	exact_ = types::new_exact_query(rows, similarity == postings::Similarity::kCosine ? Metric::kCosine
																					  : Metric::kInnerProduct);
	coded_ = multivector::CodedQuery::create(arena, rows, similarity, types::check_for_interrupts);
}

/* Batches grow fourfold, so the earlier ones cost little beside the last. */
candidates::BatchEnd MaxSimSearch::next_batch(const candidates::Demand &, ArenaVector<candidates::Candidate> &batch)
{
	const uint64 k = std::max(options_.wanted, uint64{3} * taken_.size());
	stats_->searches++;
	if (!list_.is_complete) {
		std::sort(taken_.begin(), taken_.end());
		MetaPage meta = read_meta(index_);
		const auto list = [&] { return list_candidates(meta, k); };
		retry_after_merges(index_, meta, list(), list);
		std::ranges::sort(list_.documents, std::greater<>(), &multivector::ListedDocument::estimate);
		unmeasured_ = 0;
		measured_.clear();
	}
	measure_nearest(k);
	pg::check_snapshot_age(index_, kMetaBlock, table_->snapshot);
	std::ranges::sort(measured_, [](const auto &a, const auto &b) { return b.lower_bound() < a.lower_bound(); });
	const bool is_last = measured_.empty() || (list_.is_complete && measured_.size() < k);
	for (uint64 i = 0; i < k && !measured_.empty(); i++, measured_.pop_back()) {
		batch.push_back(measured_.back());
		taken_.push_back(address_of(row_of(measured_.back().tid)));
	}
	return {.stop = is_last ? candidates::Stop::kComplete : candidates::Stop::kNone};
}

/* Each segment has its own centroids, so their scores do not compare. A small segment gets more than
 * its share of the candidates, because the nearest rows may all be in it. */
Status MaxSimSearch::list_candidates(const MetaPage &meta, uint64 wanted)
{
	list_ = {list_.documents, true, 0, 0};
	list_.documents.clear();
	double points = 1;
	for (const Segment &segment : meta.segments.all())
		points += live_points(segment);
	const double candidates = candidates_for(static_cast<double>(taken_.size() + wanted));
	Test test(*this);
	SegmentReader reader(index_, meta);
	Status status = list_pending_rows(meta, test);
	/* The newest first, because merges replace them soonest. */
	for (uint64 i = meta.segments.count; i > 0 && status.is_ok(); i--) {
		const Segment &segment = meta.segments.entries[i - 1];
		const double share = options_.few_pass ? 1 : std::sqrt((live_points(segment) + 1) / points);
		const uint64 quota = std::max(static_cast<uint64>(std::ceil(candidates * share)), 2 * wanted);
		test.enter(segment);
		status = multivector::shortlist_segment(
			pg::context_arena(work_context_), reader, segment,
			{coded_, quota, wanted, options_.order.nulls_first, test.include_killed}, test, list_);
		MemoryContextReset(work_context_);
	}
	stats_->centroid_sets += list_.sets_scored;
	stats_->codes += list_.codes_compared;
	return status;
}

Status MaxSimSearch::list_pending_rows(const MetaPage &meta, Test &test)
{
	MemoryContext caller = MemoryContextSwitchTo(work_context_);
	PendingReader reader(index_, meta);
	MemoryContextSwitchTo(caller);
	const auto null_estimate = static_cast<float>(options_.order.nulls_first ? kInfinity : -kInfinity);
	for (PendingRow row = {}; reader.next(&row); stats_->pending_rows++) {
		CHECK_FOR_INTERRUPTS();
		if (!test.passes(row))
			continue;
		float estimate = row.entry.is_null() ? null_estimate : 0;
		if (coded_ != nullptr && coded_->dimensions() == row.codes.dimensions) {
			estimate = coded_->estimate(row.codes);
			list_.codes_compared++;
		}
		list_.documents.push_back({estimate, row.entry.row(), row.entry.is_null()});
	}
	MemoryContextReset(work_context_);
	return reader.status();
}

/* Measures until the nearest k rows are known. */
void MaxSimSearch::measure_nearest(uint64 k)
{
	ArenaVector<candidates::Distance> nearest; /* a heap with the farthest on top */
	nearest.init(pg::context_arena(work_context_), 0);
	const auto offer = [&](const candidates::Candidate &row) {
		nearest.push_back(row.lower_bound());
		std::push_heap(nearest.begin(), nearest.end());
		if (nearest.size() > k) {
			std::pop_heap(nearest.begin(), nearest.end());
			nearest.pop_back();
		}
	};
	std::ranges::for_each(measured_, offer);
	for (; unmeasured_ < list_.documents.size(); unmeasured_++) {
		CHECK_FOR_INTERRUPTS();
		const multivector::ListedDocument &listed = list_.documents[unmeasured_];
		if (nearest.size() == k && !(nearest_possible(listed) < nearest[0]))
			break;
		measured_.push_back(candidates::Candidate{.tid = tid_of(listed.row), .has_passed = true});
		measured_.back().set_exact(measure(listed));
		offer(measured_.back());
	}
	MemoryContextReset(work_context_);
}

candidates::Distance MaxSimSearch::measure(const multivector::ListedDocument &listed)
{
	const NullableDatum value = table_->value_of(tid_of(listed.row));
	if (value.isnull || exact_ == nullptr)
		return options_.order.of_null();
	const double distance = types::multivec_distance(types::multivec_from(value.value)->view(), *exact_);
	stats_->distances++;
	if (std::isfinite(distance + listed.estimate) && (errors_ == 0 || listed.estimate != last_estimate_)) {
		last_estimate_ = listed.estimate;
		errors_++;
		least_error_ = std::min(least_error_, distance + listed.estimate);
		greatest_error_ = std::max(greatest_error_, distance + listed.estimate);
	}
	return options_.order.of(distance);
}

/* Codes are coarse where rows differ little, and then more rows are measured. */
candidates::Distance MaxSimSearch::nearest_possible(const multivector::ListedDocument &listed) const
{
	constexpr uint64 kLeastErrors = 12;
	if (listed.is_null || exact_ == nullptr)
		return options_.order.of_null();
	const double margin = (greatest_error_ - least_error_) / 2;
	return {errors_ < kLeastErrors ? -kInfinity : least_error_ - margin - listed.estimate};
}

} /* namespace vecext::inverted */
