/*
 * index_scan.cpp: see index_scan.h.
 */
#include <algorithm>

#include "search/run/index_scan.h"

#include "search/run/node_sample.h"
#include "search/run/row_check.h"
#include "search/run/strategy_choice.h"

namespace vecext::pg {

namespace {

/* Nodes looked at under a filter at least: fewer than by a walk, which meets them in worse
 * order. And the most that a scan is begun for. */
constexpr double kScanEf = 100, kMostScanEf = 1000;

/* Nodes that are likely to be looked at until enough rows pass. */
double expected_reach(const FilteredSearch *search)
{
	return search->wanted / std::clamp(search->expected_share, 1e-9, 1.0);
}

/* Wider than that, so that those up to there are found. */
double scan_ef(const FilteredSearch *search)
{
	constexpr double kMargin = 2;
	if (search->filter == nullptr)
		return std::max<double>(search->probing.ef, std::min<double>(search->sought, kMostScanEf));
	return std::max<double>({static_cast<double>(search->probing.ef), kScanEf, expected_reach(search) * kMargin});
}

/* Keeps a row that an index scan found, if it is there and passes. */
void accept_found(FilteredSearch *search, const FoundRow &found)
{
	if (!fetch_found(search, found, search->probe) || !passes_filter(search, search->probe))
		return;
	search->rows.push_back({found.distance, row_of(search->probe->tts_tid), DistanceRank::kNumber});
	if (found.node != kNoNode)
		remember_match(search, found.node);
}

/* Rows that a scan gives beyond the width of its beam, which it does where dead ones
 * are among the nearest, may have nearer ones that it did not meet. With a filter the
 * beam must be several times as wide as there were rows up to the last that passed. */
bool within_beam(const FilteredSearch *search, uint64 taken)
{
	const uint64 ef = search->index->wants.ef;
	taken += search->index->rescoring.gone; /* dead ones that the search itself left out */
	return search->filter == nullptr ? taken <= ef : taken * search->wanted <= ef * search->sought;
}

/* Rows in the order of their distances, until `sought` have passed. */
ScanEnd take_rows(FilteredSearch *search)
{
	IndexSearch *index = search->index;
	const bool watched = search->filter != nullptr && !is_forced(search);
	uint64 taken = 0;
	while (search->rows.size() < search->sought) {
		CHECK_FOR_INTERRUPTS();
		if (taken % kMostAnnounced == 0)
			announce_found(search);
		if (watched && too_few_match(search, static_cast<double>(taken)))
			return ScanEnd::kElsewhere;
		const FoundRow *found = next_found(index);
		if (found == nullptr)
			return ScanEnd::kTooFew;
		search->met = ++taken;
		accept_found(search, *found);
	}
	return within_beam(search, taken) ? ScanEnd::kEnough : ScanEnd::kTooFew;
}

} /* namespace */

bool begins_with_scan(const FilteredSearch *search)
{
	if (search->returned_before > 0)
		return false;
	if (search->strategy == Strategy::kGraph)
		return search->sought <= scan_ef(search);
	return search->strategy == Strategy::kLazy && !search->spec.ranged && scan_ef(search) <= kMostScanEf;
}

ScanEnd scan_index(FilteredSearch *search)
{
	begin_scan(search, IterativeScan::kOff);
	const ScanEnd end = take_rows(search);
	count_scan(search);
	search->walk_ended = end == ScanEnd::kEnough;
	return end;
}

void begin_scan(FilteredSearch *search, IterativeScan iteration)
{
	IndexSearch *index = search->index;
	index->heap = search->heap;
	index->snapshot = search->snapshot;
	const ScanWants wants = {static_cast<uint32>(scan_ef(search)), iteration, false,
							 search->streams ? 0 : search->sought};
	search->counters.ef = wants.ef;
	search_first(index, search->query, search->query_is_null, wants);
}

bool fetch_found(FilteredSearch *search, const FoundRow &found, TupleTableSlot *slot)
{
	bool all_dead;
	if (read_row(search->reader, found.row, search->snapshot, slot, &all_dead))
		return true;
	if (all_dead && search->index->ignore_killed)
		kill_found_row(search->index, found);
	return false;
}

uint32 announce_found(FilteredSearch *search)
{
	RowId rows[kMostAnnounced];
	uint32 count = 0;
	for (const FoundRow &found : found_ahead(search->index, kMostAnnounced))
		rows[count++] = found.row;
	announce_rows(search->reader, rows, count);
	return count;
}

void count_scan(FilteredSearch *search)
{
	IndexSearch *index = search->index;
	FilteredCounters &counters = search->counters;
	counters.nodes_visited += index->layer.counters.nodes_visited;
	counters.distances += index->layer.counters.exact_distances + index->pending_counters.exact_distances;
	counters.codes += index->layer.counters.estimates;
	counters.pending_rows += index->pending_counters.entries;
	counters.rescored += index->rescoring.rescored;
	index->layer.counters = {};
	index->pending_counters = {};
	index->rescoring.rescored = 0;
}

} /* namespace vecext::pg */
