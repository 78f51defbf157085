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
static_assert(hnsw::RowFilter::kMostRows <= kPrefetchRows);

/* One scan; the callbacks of hnsw::RowFilter get it. */
struct Scan {
	const SearchPlan &plan;
	const Choice &choice;
	Batch &batch;
	FilteredCounters &counters;
	uint64 taken = 0; /* rows that the index search gave */

	/* Those, and the ones that failed the filter before their pages were read. */
	uint64 met() const { return taken + plan.index->proposals.rejected; }
};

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
	batch.rows.push_back(
		{found.distance, hnsw::row_of(plan.probe->tts_tid), DistanceRank::kNumber, found.is_from_table});
	if (found.node != hnsw::kNoNode)
		remember_match(batch.sample, found.node);
}

/* Rows that pass are tested again when the search gives them, and counted then. So are invisible ones. */
uint32 failing_rows(void *state, const hnsw::RowId *rows, uint32 count)
{
	const Scan &scan = *static_cast<Scan *>(state);
	if (scan.batch.steering == nullptr)
		prefetch_rows(scan.plan, rows, count);
	uint32 failing = 0;
	for (uint32 i = 0; i < count; i++) {
		if (scan.batch.steering != nullptr) {
			failing |= uint32{!may_be_member(scan.batch, rows[i])} << i;
		} else if (fetch_row(scan.plan, rows[i], scan.plan.probe)) {
			const bool passed = passes_filter(scan.plan, scan.counters, scan.plan.probe);
			scan.counters.rows_checked -= passed;
			failing |= uint32{!passed} << i;
		}
	}
	return failing;
}

/* What is within a range lies near the query. */
bool matches_lie_elsewhere(const Scan &scan)
{
	return scan.plan.filter != nullptr && !scan.batch.situation.ranged && !is_forced(scan.batch.situation) &&
		   too_few_match(scan.choice, scan.batch, static_cast<double>(scan.met()));
}

bool has_left_range(const Scan &scan)
{
	const ArenaVector<hnsw::FoundRow> &held_back = scan.plan.index->rescoring.ready;
	const float range = scan.batch.coverage.range;
	return scan.plan.index->proposals.horizon > range && (held_back.empty() || held_back[0].distance > range);
}

bool gives_up(void *state)
{
	const Scan &scan = *static_cast<Scan *>(state);
	return has_left_range(scan) || matches_lie_elsewhere(scan);
}

/* Rows that a scan gives beyond the width of its beam, which it does where dead ones
 * are among the nearest, may have nearer ones that it did not meet. With a filter the
 * beam must be several times as wide as there were rows up to the last that passed.
 * The copy's end rule holds for every row before its last round. */
bool within_beam(const Scan &scan)
{
	const hnsw::IndexSearch *index = scan.plan.index;
	const uint64 ef = index->progress.wants.ef;
	const uint64 taken = scan.met() + index->rescoring.gone; /* dead ones that the search itself left out */
	if (index->proposals.goes_on())
		return true;
	return scan.plan.filter == nullptr ? taken <= ef : taken * scan.choice.wanted <= ef * scan.choice.sought;
}

/* Rows in the order of their distances, until `sought` have passed. */
ScanEnd take_rows(Scan &scan)
{
	while (scan.batch.rows.size() < scan.choice.sought) {
		CHECK_FOR_INTERRUPTS();
		if (scan.taken % kPrefetchRows == 0)
			announce_found(scan.plan);
		/* The copy rejects a round's rows before it gives those that pass, so it asks between rounds. */
		if (scan.plan.index->proposals.rejected == 0 && matches_lie_elsewhere(scan))
			return ScanEnd::kElsewhere;
		const hnsw::FoundRow *found = hnsw::next_found(scan.plan.index);
		if (found == nullptr && !scan.plan.index->proposals.goes_on())
			return ScanEnd::kTooFew;
		if (found == nullptr)
			return has_left_range(scan) ? ScanEnd::kAllInRange : ScanEnd::kElsewhere;
		scan.taken++;
		accept_found(scan.plan, scan.batch, scan.counters, *found);
	}
	return within_beam(scan) ? ScanEnd::kEnough : ScanEnd::kTooFew;
}

void start_scan(const Scan &scan, const ScanQuery &query, const hnsw::MetaPage &meta, hnsw::IterativeScan iteration,
				const hnsw::RowFilter *filter)
{
	hnsw::IndexSearch *index = scan.plan.index;
	const hnsw::ScanWants wants = {static_cast<uint32>(scan_ef(scan.choice, scan.batch)), iteration, false,
								   scan.batch.streams ? 0 : scan.choice.sought, filter};
	scan.counters.ef = wants.ef;
	hnsw::search_first(index, meta, query.value, query.is_null, wants);
}

} /* namespace */

bool begins_with_scan(const Choice &choice, const Batch &batch)
{
	const Situation &situation = batch.situation;
	if (situation.rows_returned)
		return false;
	if (choice.strategy == Strategy::kGraph)
		return choice.sought <= scan_ef(choice, batch);
	if (walks_in_copy(situation.costs, choice.wanted, batch.expected_share))
		return choice.strategy != Strategy::kAmong;
	return choice.strategy == Strategy::kLazy && !situation.ranged && scan_ef(choice, batch) <= kMostScanEf;
}

ScanEnd scan_index(const SearchPlan &plan, const ScanQuery &query, const hnsw::MetaPage &meta, const Choice &choice,
				   Batch &batch, FilteredCounters &counters, uint64 *met)
{
	Scan scan = {plan, choice, batch, counters};
	double reach = choice.sought / std::clamp(batch.expected_share, 1e-9, 1.0);
	/* Without a bitmap the share is a guess. Further rounds cost little, but each row of a long one is tested. */
	constexpr double kMostGuessedPerSought = 10;
	if (batch.steering == nullptr)
		reach = std::min(reach, kMostGuessedPerSought * choice.sought);
	if (batch.situation.range_ends_walk)
		reach = std::min(reach, choice.estimates.reach);
	const hnsw::RowFilter filter = {failing_rows, gives_up, &scan,
									static_cast<uint32>(std::min(reach, kMostReachInCopy))};
	start_scan(scan, query, meta, hnsw::IterativeScan::kOff, plan.filter != nullptr ? &filter : nullptr);
	const ScanEnd end = take_rows(scan);
	plan.index->progress.wants.filter = nullptr;
	*met = scan.met();
	batch.way = plan.index->proposals.way;
	count_scan(plan, counters);
	return end;
}

void start_index_scan(const SearchPlan &plan, const ScanQuery &query, const hnsw::MetaPage &meta, const Choice &choice,
					  Batch &batch, FilteredCounters &counters)
{
	start_scan({plan, choice, batch, counters}, query, meta,
			   static_cast<hnsw::IterativeScan>(hnsw::hnsw_iterative_scan), nullptr);
	batch.way = plan.index->proposals.way;
}

bool fetch_found(const SearchPlan &plan, const hnsw::FoundRow &found, TupleTableSlot *slot)
{
	bool all_dead;
	if (fetch_row(plan, found.row, slot, &all_dead))
		return !lacks_cosine(plan, slot, found.distance);
	if (all_dead && plan.index->reader.ignore_killed)
		hnsw::kill_found_row(plan.index, found);
	return false;
}

uint32 announce_found(const SearchPlan &plan)
{
	const std::span<const hnsw::FoundRow> ahead = hnsw::found_ahead(plan.index, kPrefetchRows);
	for (size_t first = 0; first < ahead.size(); first += kPrefetchRows) {
		const auto part = ahead.subspan(first, std::min<size_t>(kPrefetchRows, ahead.size() - first));
		hnsw::RowId rows[kPrefetchRows];
		std::ranges::transform(part, rows, &hnsw::FoundRow::row);
		prefetch_rows(plan, rows, part.size());
	}
	return ahead.size();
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
