/*
 * situation.cpp: see situation.h.
 */
#include <algorithm>
#include <cmath>

#include "search/run/situation.h"

#include "search/run/filtered_search.h"

namespace vecext::search {

namespace {

/* Asking for the size is a system call. No choice depends on it if a first batch without a filter is small. */
double table_pages(const FilteredSearch &search)
{
	const double limit = search.query.estimates.limit;
	if (search.plan.quals == nullptr && !search.query.begun && limit > 0 && limit <= hnsw::kMaxEfSearch)
		return search.plan.pages;
	return std::max<double>(RelationGetNumberOfBlocks(search.table->relation), 1);
}

} /* namespace */

uint32 look_ahead(const ScanQuery &query)
{
	constexpr uint32 kAheadSorted = 2;
	if (query.begun && query.drops_late_rows)
		return hnsw::kAheadStrict;
	return query.begun && query.spec.sorted_above ? kAheadSorted : 1;
}

Situation situation_of(const FilteredSearch &search, const GraphState &graph)
{
	const ScanQuery &query = search.query;
	const PlanBitmap &bitmap = search.bitmap;
	const hnsw::IndexFacts &facts = graph.facts;
	const bool rows_returned = !search.returned.keys.empty();
	SearchCosts costs = search_costs(facts.value_bytes, facts.records_per_visit, query.estimates.operators);
	if (facts.has_copy)
		costs = with_copy(costs, facts.dims, tbm_calculate_entries(Size{1024} * work_mem));
	if (rows_returned)
		costs.copy_step = 0; /* a later search walks on pages */
	if (bitmap.members != nullptr && bitmap.members->lossy_pages > 0)
		costs.exact_pages = 0;
	return {
		.costs = costs,
		.pages = table_pages(search),
		.filtered = search.plan.filter != nullptr,
		.has_bitmap = bitmap.source != nullptr,
		.has_copy = facts.has_copy,
		.ranged = query.spec.ranged,
		.range_ends_walk = !std::isinf(graph.coverage.range),
		.exact_only = graph.coverage.exact_only,
		.rows_returned = rows_returned,
		.forced = filter_strategy,
		.least_ef = graph.settings.ef,
		.planned_ef = std::max<uint32>(hnsw::kMaxEfSearch, graph.settings.ef),
		.look_ahead = look_ahead(query),
		.target_nodes = hnsw::nodes_for_target(graph.index),
	};
}

bool reads_on_demand(const ScanQuery &query)
{
	const FilterEstimates &estimates = query.estimates;
	return hnsw::hnsw_iterative_scan != static_cast<int>(hnsw::IterativeScan::kOff) && estimates.read > 0 &&
		   estimates.read < estimates.limit;
}

bool keeps_strict_order(const ScanQuery &query)
{
	return query.spec.ordered && !query.spec.sorted_above &&
		   hnsw::hnsw_iterative_scan != static_cast<int>(hnsw::IterativeScan::kRelaxed);
}

} /* namespace vecext::search */
