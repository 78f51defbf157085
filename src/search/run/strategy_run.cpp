/*
 * strategy_run.cpp: see strategy_run.h.
 */
#include <algorithm>
#include <cmath>

#include "search/run/strategy_run.h"

#include "hnsw/search/sweep.h"
#include "search/run/exact_search.h"
#include "search/run/filtered_walk.h"
#include "search/run/index_scan.h"
#include "search/run/situation.h"
#include "search/run/unindexed_rows.h"

namespace vecext::search {

namespace {

/* Whether a walk without a filter, which has run out of rows, has met all rows of the table. */
bool met_all(const SearchPlan &plan, const Attempt &walk)
{
	const hnsw::IndexState state = hnsw::read_meta(plan.index->reader.index).state;
	if (state.unindexed != 0 || plan.by_cosine || walk.within < state.node_count + state.deleted_count)
		return false;
	if (state.entry_point == hnsw::kNoNode)
		return true;
	/* Those counts lack direct inserts and merges that did not end, so only the pages can confirm it. If
	 * most of them are empty, reading the table costs less. */
	constexpr uint64 kFewPages = 256, kPagesPerNode = 8;
	const hnsw::IndexReader &reader = plan.index->reader;
	const BlockNumber blocks = RelationGetNumberOfBlocks(reader.index);
	return blocks <= kFewPages + kPagesPerNode * walk.within + RelationGetNumberOfBlocks(plan.heap) &&
		   !hnsw::has_more_nodes(reader, blocks, walk.within);
}

/* Whether there are no more rows than a walk found that has run out of them. It cannot find rows that the
 * graph does not lead to, nor those without a distance, which come last. A range may miss the former. */
bool finds_all(const SearchPlan &plan, const Batch &batch, const Attempt &walk)
{
	if (!std::isinf(batch.coverage.range))
		return !batch.coverage.nan_rows;
	return plan.filter == nullptr && met_all(plan, walk);
}

bool fell_short(const SearchPlan &plan, const Choice &choice, const Batch &batch)
{
	if (batch.rows.size() < choice.sought)
		return !batch.complete;
	return std::isinf(batch.coverage.range) && batch.coverage.huge_rows && huge_rows_matter(plan, choice, batch);
}

/* Without a filter, so many rows known by their codes are measured as make the first
 * `sought` right; with one there are more anyway. */
void widen_for_rescoring(const SearchPlan &plan, Choice &choice)
{
	if (plan.filter != nullptr || plan.index->query.rescore == hnsw::RescoreFrom::kNothing)
		return;
	choice.wanted = static_cast<uint32>(std::min<double>(choice.sought * hnsw::hnsw_oversampling, kMaxSought));
	choice.ef = std::max(choice.ef, choice.wanted);
}

/* Whether the search is to go on as rows are read. Rows too long for the index, which
 * are the farthest, are found by none that does. */
bool is_stream(const ScanQuery &query, const Choice &choice, const Batch &batch)
{
	return !query.begun && choice.strategy == Strategy::kGraph && reads_on_demand(query) && !batch.coverage.huge_rows;
}

} /* namespace */

void begin_strategy(const SearchPlan &plan, const PlanBitmap &bitmap, Choice &choice, Batch &batch)
{
	if (choice.strategy == Strategy::kExact && !can_read_members(plan.heap, *bitmap.members))
		choice.strategy = Strategy::kTable;
	batch.expected_share = share_of_matches(outlook_of_walk(batch.situation, choice));
	batch.rows.clear();
	const bool steers = choice.strategy == Strategy::kSteered || choice.strategy == Strategy::kAmong;
	batch.steering = steers ? bitmap.members : nullptr;
	if (batch.steering != nullptr)
		bitmap.members->rows.prepare_lookups();
}

bool search_graph(const SearchPlan &plan, const ScanQuery &query, const hnsw::MetaPage &meta, Choice &choice,
				  Batch &batch, FilteredCounters &counters, Attempt *attempt)
{
	constexpr uint32 kUpperEf = 16;
	plan.index->table.heap = plan.heap;
	plan.index->table.snapshot = plan.snapshot;
	batch.streams = is_stream(query, choice, batch);
	if (batch.streams) {
		start_index_scan(plan, query, meta, choice, batch, counters);
		return true;
	}
	uint64 met = 0;
	const ScanEnd end = begins_with_scan(choice, batch) ? scan_index(plan, query, meta, choice, batch, counters, &met)
														: ScanEnd::kTooFew;
	if (end == ScanEnd::kTooFew) {
		leave_copy(batch);
		batch.situation.costs.copy_step = 0; /* this walk and its retries cost what pages do */
		hnsw::prepare_search(plan.index, meta, query.value, query.is_null, kUpperEf);
		widen_for_rescoring(plan, choice);
		counters.ef = choice.ef;
		*attempt = walk_graph(plan, query, choice, batch, counters);
	} else {
		*attempt = {.ended = end != ScanEnd::kElsewhere, .found = batch.rows.size(), .met = met, .within = 0};
	}
	if (!attempt->ended)
		return false;
	batch.complete = end != ScanEnd::kEnough && batch.rows.size() < choice.wanted && finds_all(plan, batch, *attempt);
	return !fell_short(plan, choice, batch);
}

} /* namespace vecext::search */
