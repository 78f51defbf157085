/*
 * strategy_run.cpp: see strategy_run.h.
 */
#include <algorithm>
#include <cmath>

#include "search/run/strategy_run.h"

#include "search/run/exact_search.h"
#include "search/run/filtered_walk.h"
#include "search/run/index_scan.h"
#include "search/run/strategy_choice.h"
#include "search/run/unindexed_rows.h"

namespace vecext::pg {

namespace {

/* Whether a walk without a filter, which has run out of rows, has met all rows of the table. */
bool met_all(const FilteredSearch *search)
{
	const IndexState state = read_meta(search->index->index).state;
	return state.unindexed == 0 && search->layer.within >= state.node_count + state.deleted_count;
}

/* Whether there are no more rows than a walk found that has run out of them. It cannot find rows that the
 * graph does not lead to, nor those without a distance, which come last. A range may miss the former. */
bool finds_all(const FilteredSearch *search)
{
	if (!std::isinf(search->range))
		return !search->nan_rows;
	return search->filter == nullptr && met_all(search);
}

bool fell_short(const FilteredSearch *search)
{
	if (search->rows.size() < search->sought)
		return !search->complete;
	return std::isinf(search->range) && search->huge_rows && huge_rows_matter(search);
}

/* Without a filter, so many rows known by their codes are measured as make the first
 * `sought` right; with one there are more anyway. */
void widen_for_rescoring(FilteredSearch *search)
{
	if (search->filter != nullptr || search->index->rescore == RescoreFrom::kNothing)
		return;
	search->wanted = static_cast<uint32>(std::min<double>(search->sought * hnsw_oversampling, kMaxSought));
	search->ef = std::max(search->ef, search->wanted);
}

bool walk_with_patience(FilteredSearch *search, const MetaPage &meta)
{
	constexpr uint32 kUpperEf = 16;
	prepare_search(search->index, meta, search->query, search->query_is_null, kUpperEf);
	widen_for_rescoring(search);
	search->counters.ef = search->ef;
	return walk_graph(search, effort_limit(search));
}

/* Whether the search is to go on as rows are read. Rows too long for the index, which
 * are the farthest, are found by none that does. */
bool is_stream(const FilteredSearch *search)
{
	return !search->begun && search->strategy == Strategy::kGraph && reads_on_demand(search) && !search->huge_rows;
}

/* Through the graph. False when another strategy must take over. */
bool search_graph(FilteredSearch *search, const MetaPage &meta)
{
	search->streams = is_stream(search);
	if (search->streams) {
		search->announced = 0;
		begin_scan(search, static_cast<IterativeScan>(hnsw_iterative_scan));
		return true;
	}
	const ScanEnd end = begins_with_scan(search) ? scan_index(search) : ScanEnd::kTooFew;
	if (end == ScanEnd::kElsewhere || (end == ScanEnd::kTooFew && !walk_with_patience(search, meta)))
		return false;
	search->complete = end == ScanEnd::kTooFew && search->rows.size() < search->wanted && finds_all(search);
	return !fell_short(search);
}

void search_exactly(FilteredSearch *search, const MetaPage &meta)
{
	prepare_distances(search->index, meta, search->query, search->query_is_null);
	if (search->strategy == Strategy::kExact)
		search_members(search);
	else
		search_table(search);
}

} /* namespace */

bool run_strategy(FilteredSearch *search, const MetaPage &meta)
{
	search->expected_share = share_of_matches(outlook_of_walk(search));
	if (search->strategy == Strategy::kExact && !can_read_members(search))
		search->strategy = Strategy::kTable;
	search->counters.strategies |= uint64{1} << static_cast<int>(search->strategy);
	search->counters.last = search->strategy;
	search->rows.clear();
	search->steer =
		search->strategy == Strategy::kSteered || (search->strategy == Strategy::kAmong && search->members != nullptr);
	if (search->steer) {
		MemoryContext caller = MemoryContextSwitchTo(search->member_context);
		index_members(search->members);
		MemoryContextSwitchTo(caller);
	}
	if (!is_exact(search->strategy))
		return search_graph(search, meta);
	search_exactly(search, meta);
	return true;
}

} /* namespace vecext::pg */
