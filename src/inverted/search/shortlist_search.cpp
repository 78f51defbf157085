/*
 * shortlist_search.cpp: see shortlist_search.h.
 */
#include <algorithm>

#include "inverted/search/shortlist_search.h"

extern "C" {
#include "access/xact.h"
}

#include "inverted/pages/hints.h"
#include "inverted/search/dense_search.h"
#include "inverted/search/example_search.h"
#include "inverted/search/max_sim_search.h"
#include "inverted/search/retry.h"
#include "pg/snapshot_age.h"

namespace vecext::inverted {

ShortlistSearch *ShortlistSearch::open(Relation index, NullableDatum query, const ShortlistOptions &options,
									   candidates::Table &table, candidates::SearchStats &stats)
{
	check_search_snapshot(table.snapshot);
	const OpclassTraits traits = opclass_traits(index);
	if (is_dense(traits.kind) && OidIsValid(options.by_examples))
		return candidates::create<ExampleSearch>(index, traits, query, options, table, stats);
	if (is_dense(traits.kind))
		return candidates::create<DenseSearch>(index, traits, query, options, table, stats);
	return candidates::create<MaxSimSearch>(index, traits, query, options, table, stats);
}

ShortlistSearch::ShortlistSearch(Relation index, const ShortlistOptions &options, candidates::Table &table,
								 candidates::SearchStats &stats)
	: index_(index), options_(options), table_(&table), stats_(&stats),
	  include_killed_(TransactionStartedDuringRecovery()),
	  work_context_(AllocSetContextCreate(CurrentMemoryContext, "inverted search", ALLOCSET_DEFAULT_SIZES))
{
	taken_.init(arena, 0);
	measured_.init(arena, 0);
}

/* Batches grow fourfold, so the earlier ones cost little beside the last. */
candidates::BatchEnd ShortlistSearch::next_batch(const candidates::Demand & /*demand*/,
												 ArenaVector<candidates::Candidate> &batch)
{
	const uint64 k = std::max(options_.wanted, uint64{3} * taken_.size());
	stats_->searches++;
	std::sort(taken_.begin(), taken_.end());
	const candidates::Stop stop = find_nearest(k);
	MemoryContextReset(work_context_);
	pg::check_snapshot_age(index_, kMetaBlock, table_->snapshot);
	if (stop == candidates::Stop::kOverBudget)
		return {.stop = stop};
	std::ranges::sort(measured_, [](const auto &a, const auto &b) { return b.lower_bound() < a.lower_bound(); });
	const bool is_last = measured_.empty() || (stop == candidates::Stop::kComplete && measured_.size() < k);
	for (uint64 i = 0; i < k && !measured_.empty(); i++, measured_.pop_back()) {
		batch.push_back(measured_.back());
		taken_.push_back(address_of(row_of(measured_.back().tid)));
	}
	return {.stop = is_last ? candidates::Stop::kComplete : candidates::Stop::kNone};
}

candidates::Distance ShortlistSearch::add_measured(postings::Row row, candidates::Distance distance)
{
	measured_.push_back(candidates::Candidate{.tid = tid_of(row), .has_passed = true});
	measured_.back().set_exact(distance);
	return distance;
}

candidates::Distance ShortlistSearch::add_measured(postings::Row row, FmgrInfo *function, NullableDatum query)
{
	CHECK_FOR_INTERRUPTS();
	const NullableDatum value = query.isnull ? query : table_->value_of(tid_of(row));
	if (value.isnull)
		return add_measured(row, options_.order.of_null());
	stats_->distances++;
	return add_measured(row, options_.order.of(DatumGetFloat8(FunctionCall2(function, value.value, query.value))));
}

bool ShortlistSearch::may_pass(postings::Row row) const
{
	return table_->may_pass(tid_of(row)) && !std::ranges::binary_search(taken_, address_of(row));
}

bool ShortlistSearch::passes(postings::Row row, uint64 segment, postings::Block map_block, uint32 map_slot) const
{
	const candidates::Verdict verdict = table_->test(tid_of(row), false);
	if (verdict == candidates::Verdict::kDead && !include_killed_)
		kill_segment_row(index_, segment, map_block, map_slot);
	return verdict == candidates::Verdict::kPasses;
}

bool ShortlistSearch::passes(postings::Row row, const PendingPlace &place) const
{
	const candidates::Verdict verdict = table_->test(tid_of(row), false);
	if (verdict == candidates::Verdict::kDead && !include_killed_)
		kill_pending_row(index_, place);
	return verdict == candidates::Verdict::kPasses;
}

void ShortlistSearch::KthNearest::add(candidates::Distance distance)
{
	heap_.push_back(distance);
	std::push_heap(heap_.begin(), heap_.end());
	if (heap_.size() > k_) {
		std::pop_heap(heap_.begin(), heap_.end());
		heap_.pop_back();
	}
}

} /* namespace vecext::inverted */
