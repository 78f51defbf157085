/*
 * index_scan.cpp: see index_scan.h.
 */
#include <algorithm>

#include "search/run/index_scan.h"

#include "search/run/node_sample.h"
#include "search/run/row_check.h"
#include "search/run/strategy_choice.h"

namespace vecext::search {

namespace {

/* Nodes looked at under a filter at least: fewer than by a walk, which meets them in worse
 * order. And the most that a scan is begun for. */
constexpr double kScanEf = 100, kMostScanEf = 1000;

/* Nodes that are likely to be looked at until enough rows pass. */
double expected_reach(const Choice &choice, const Batch &batch)
{
	return choice.wanted / std::clamp(batch.expected_share, 1e-9, 1.0);
}

/* Wider than that, so that those up to there are found. */
double scan_ef(const Choice &choice, const Batch &batch)
{
	constexpr double kMargin = 2;
	if (!batch.situation.filtered)
		return std::max<double>(batch.situation.least_ef, std::min<double>(choice.sought, kMostScanEf));
	return std::max<double>(
		{static_cast<double>(batch.situation.least_ef), kScanEf, expected_reach(choice, batch) * kMargin});
}

/* Keeps a row that an index scan found, if it is there and passes. */
void accept_found(const SearchPlan &plan, Batch &batch, FilteredCounters &counters, const hnsw::FoundRow &found)
{
	if (!fetch_found(plan, found, plan.probe) || !passes_filter(plan, counters, plan.probe))
		return;
	batch.rows.push_back({found.distance, hnsw::row_of(plan.probe->tts_tid), DistanceRank::kNumber});
	if (found.node != hnsw::kNoNode)
		remember_match(batch.sample, found.node);
}

/* Rows that a scan gives beyond the width of its beam, which it does where dead ones
 * are among the nearest, may have nearer ones that it did not meet. With a filter the
 * beam must be several times as wide as there were rows up to the last that passed. */
bool within_beam(const SearchPlan &plan, const Choice &choice, uint64 taken)
{
	const uint64 ef = plan.index->progress.wants.ef;
	taken += plan.index->rescoring.gone; /* dead ones that the search itself left out */
	return plan.filter == nullptr ? taken <= ef : taken * choice.wanted <= ef * choice.sought;
}

/* Rows in the order of their distances, until `sought` have passed. */
ScanEnd take_rows(const SearchPlan &plan, const Choice &choice, Batch &batch, FilteredCounters &counters, uint64 *met)
{
	hnsw::IndexSearch *index = plan.index;
	const bool watched = plan.filter != nullptr && !is_forced(batch.situation);
	uint64 taken = 0;
	while (batch.rows.size() < choice.sought) {
		CHECK_FOR_INTERRUPTS();
		if (taken % kMostAnnounced == 0)
			announce_found(plan);
		if (watched && too_few_match(choice, batch, static_cast<double>(taken)))
			return ScanEnd::kElsewhere;
		const hnsw::FoundRow *found = hnsw::next_found(index);
		if (found == nullptr)
			return ScanEnd::kTooFew;
		*met = ++taken;
		accept_found(plan, batch, counters, *found);
	}
	return within_beam(plan, choice, taken) ? ScanEnd::kEnough : ScanEnd::kTooFew;
}

} /* namespace */

bool begins_with_scan(const Choice &choice, const Batch &batch)
{
	if (batch.situation.rows_returned)
		return false;
	if (choice.strategy == Strategy::kGraph)
		return choice.sought <= scan_ef(choice, batch);
	return choice.strategy == Strategy::kLazy && !batch.situation.ranged && scan_ef(choice, batch) <= kMostScanEf;
}

ScanEnd scan_index(const SearchPlan &plan, const ScanQuery &query, const Choice &choice, Batch &batch,
				   FilteredCounters &counters, uint64 *met)
{
	start_index_scan(plan, query, choice, batch, counters, hnsw::IterativeScan::kOff);
	const ScanEnd end = take_rows(plan, choice, batch, counters, met);
	count_scan(plan, counters);
	return end;
}

void start_index_scan(const SearchPlan &plan, const ScanQuery &query, const Choice &choice, const Batch &batch,
					  FilteredCounters &counters, hnsw::IterativeScan iteration)
{
	hnsw::IndexSearch *index = plan.index;
	index->table.heap = plan.heap;
	index->table.snapshot = plan.snapshot;
	const hnsw::ScanWants wants = {static_cast<uint32>(scan_ef(choice, batch)), iteration, false,
								   batch.streams ? 0 : choice.sought};
	counters.ef = wants.ef;
	hnsw::search_first(index, query.value, query.is_null, wants);
}

bool fetch_found(const SearchPlan &plan, const hnsw::FoundRow &found, TupleTableSlot *slot)
{
	bool all_dead;
	if (read_row(plan.reader, found.row, plan.snapshot, slot, &all_dead))
		return true;
	if (all_dead && plan.index->reader.ignore_killed)
		hnsw::kill_found_row(plan.index, found);
	return false;
}

uint32 announce_found(const SearchPlan &plan)
{
	hnsw::RowId rows[kMostAnnounced];
	uint32 count = 0;
	for (const hnsw::FoundRow &found : hnsw::found_ahead(plan.index, kMostAnnounced))
		rows[count++] = found.row;
	announce_rows(plan.reader, rows, count);
	return count;
}

void count_scan(const SearchPlan &plan, FilteredCounters &counters)
{
	hnsw::IndexSearch *index = plan.index;
	counters.nodes_visited += index->layer.counters.nodes_visited;
	counters.distances += index->layer.counters.exact_distances + index->pending_counters.exact_distances;
	counters.codes += index->layer.counters.estimates;
	counters.pending_rows += index->pending_counters.entries;
	counters.rescored += index->rescoring.rescored;
	index->layer.counters = {};
	index->pending_counters = {};
	index->rescoring.rescored = 0;
}

} /* namespace vecext::search */
