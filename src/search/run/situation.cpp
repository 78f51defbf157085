/*
 * situation.cpp: see situation.h.
 */
#include <algorithm>
#include <cmath>

#include "search/run/situation.h"

#include "hnsw/cost.h"

namespace vecext::search {

int filter_strategy = kChooseStrategy;

namespace {

double records_per_visit(const hnsw::NodeLayout &layout)
{
	return layout.coded() ? 1 : std::max(2.0, layout.slots * hnsw::kFreshInWalk);
}

double value_bytes(const hnsw::IndexHandle *handle)
{
	constexpr double kSparseBytes = 1000;
	return handle->element() == ElementType::kSparse ? kSparseBytes : handle->value_bytes(nullptr);
}

/* Nodes looked at for each row sought. When rows are read beyond the first batch, one that is found
 * late is lost to strict order, so later batches look farther ahead. */
uint32 look_ahead(const ScanQuery &query)
{
	constexpr uint32 kAheadSorted = 2;
	if (query.begun && keeps_strict_order(query))
		return hnsw::kAheadStrict;
	return query.begun && query.spec.sorted_above ? kAheadSorted : 1;
}

/* Asking for the size is a system call. No choice depends on it if a first batch without a filter is small. */
double table_pages(const SearchPlan &plan, const ScanQuery &query)
{
	const double limit = query.estimates.limit;
	if (plan.quals == nullptr && !query.begun && limit > 0 && limit <= hnsw::kMaxEfSearch)
		return plan.pages;
	return std::max<double>(RelationGetNumberOfBlocks(plan.heap), 1);
}

} /* namespace */

hnsw::GraphWay expected_way(const SearchPlan &plan, const ScanQuery &query)
{
	const hnsw::IndexReader &reader = plan.index->reader;
	const bool served = query.spec.ordered && !query.spec.all_rows && !query.is_null && hnsw::copy_serves(reader);
	return hnsw::open_copy(reader.index, *reader.handle, served).way;
}

Situation situation_of(const SearchPlan &plan, const ScanQuery &query, const Batch &batch, const PlanBitmap &bitmap,
					   const ReturnedRows &returned)
{
	const hnsw::IndexHandle *handle = plan.index->reader.handle;
	const Coverage &coverage = batch.coverage;
	const bool has_copy = batch.way == hnsw::GraphWay::kCopy;
	SearchCosts costs =
		search_costs(value_bytes(handle), records_per_visit(handle->layouts[0]), query.estimates.operators);
	if (has_copy)
		costs = with_copy(costs, handle->format.dims, tbm_calculate_entries(Size{1024} * work_mem));
	if (returned.before > 0)
		costs.copy_step = 0; /* later batches walk on pages */
	if (bitmap.members != nullptr && bitmap.members->lossy_pages > 0)
		costs.exact_pages = 0;
	return {
		.costs = costs,
		.pages = table_pages(plan, query),
		.filtered = plan.filter != nullptr,
		.has_bitmap = bitmap.source != nullptr,
		.has_copy = has_copy,
		.ranged = query.spec.ranged,
		.range_ends_walk = !std::isinf(coverage.range),
		.exact_only = coverage.exact_only,
		.rows_returned = returned.before > 0,
		.forced = filter_strategy,
		.least_ef = query.probing.ef,
		.planned_ef = std::max<uint32>(hnsw::kMaxEfSearch, query.probing.ef),
		.look_ahead = look_ahead(query),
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
