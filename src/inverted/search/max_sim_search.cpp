/*
 * max_sim_search.cpp: see max_sim_search.h.
 */
#include <algorithm>
#include <cmath>

#include "inverted/search/max_sim_search.h"

#include "inverted/pages/segment_reader.h"
#include "inverted/search/retry.h"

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
	return std::max(inverted_candidates * std::sqrt(std::max(rows / kUsualShortlistRows, 1.0)), 2 * rows);
}

class MaxSimSearch::Test final : public multivector::RowTest {
public:
	Test(const MaxSimSearch &search, const Segment &segment) : search_(&search), segment_(segment.number) {}

	bool may_pass(postings::Row row) override { return search_->may_pass(row); }
	bool passes(postings::Row row, postings::Block map_block, uint32_t map_slot) override
	{
		return !search_->is_spent() && search_->passes(row, segment_, map_block, map_slot);
	}

private:
	const MaxSimSearch *search_;
	uint64 segment_;
};

MaxSimSearch::MaxSimSearch(Relation index, OpclassTraits traits, NullableDatum query, const ShortlistOptions &options,
						   candidates::Table &table, candidates::SearchStats &stats)
	: ShortlistSearch(index, options, table, stats)
{
	list_.documents.init(arena, 0);
	if (query.isnull)
		return;
	const multivector::RowsView rows = types::multivec_from(query.value)->view();
	const bool is_cosine = traits.similarity == postings::Similarity::kCosine;
	exact_ = types::new_exact_query(rows, is_cosine ? Metric::kCosine : Metric::kInnerProduct);
	coded_ = multivector::CodedQuery::create(arena, rows, traits.similarity, types::check_for_interrupts);
}

candidates::Stop MaxSimSearch::find_nearest(uint64 k)
{
	if (!list_.is_complete) {
		MetaPage meta = read_meta(index_);
		const auto list = [&] { return list_candidates(meta, k); };
		retry_after_merges(index_, meta, list(), list);
		if (is_spent())
			return candidates::Stop::kOverBudget;
		std::ranges::sort(list_.documents, std::greater<>(), &multivector::ListedDocument::estimate);
		unmeasured_ = 0;
		measured_.clear();
	}
	measure_nearest(k);
	return list_.is_complete ? candidates::Stop::kComplete : candidates::Stop::kNone;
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
	SegmentReader reader(index_, meta);
	Status status = list_pending_rows(meta);
	/* The newest first, because merges replace them soonest. */
	for (uint64 i = meta.segments.count; i > 0 && status.is_ok(); i--) {
		const Segment &segment = meta.segments.entries[i - 1];
		const double share = options_.few_pass ? 1 : std::sqrt((live_points(segment) + 1) / points);
		const uint64 quota = std::max(static_cast<uint64>(std::ceil(candidates * share)), 2 * wanted);
		Test test(*this, segment);
		status = multivector::shortlist_segment(pg::context_arena(work_context_), reader, segment,
												{coded_, quota, wanted, options_.order.nulls_first, include_killed_},
												test, list_);
		MemoryContextReset(work_context_);
	}
	stats_->centroid_sets += list_.sets_scored;
	stats_->codes += list_.codes_compared;
	return status;
}

Status MaxSimSearch::list_pending_rows(const MetaPage &meta)
{
	MemoryContext caller = MemoryContextSwitchTo(work_context_);
	PendingReader reader(index_, meta);
	MemoryContextSwitchTo(caller);
	const auto null_estimate = static_cast<float>(options_.order.nulls_first ? kInfinity : -kInfinity);
	for (PendingRow row = {}; reader.next(&row); stats_->pending_rows++) {
		CHECK_FOR_INTERRUPTS();
		if (!is_listed(row.entry) || !may_pass(row.entry.row()) || !passes(row.entry.row(), row.place))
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
	KthNearest nearest(work_context_, k);
	for (const candidates::Candidate &row : measured_)
		nearest.add(row.lower_bound());
	for (; unmeasured_ < list_.documents.size(); unmeasured_++) {
		CHECK_FOR_INTERRUPTS();
		const multivector::ListedDocument &listed = list_.documents[unmeasured_];
		if (nearest.is_known() && !(nearest_possible(listed) < nearest.value()))
			break;
		nearest.add(add_measured(listed.row, measure(listed)));
	}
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
