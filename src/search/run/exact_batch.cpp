/*
 * exact_batch.cpp: see exact_batch.h.
 */
#include <algorithm>

#include "search/run/exact_batch.h"

#include "search/run/exact_search.h"
#include "search/run/returned_rows.h"

namespace vecext::search {

namespace {

/* Without an order, rows come page by page. */
auto order_of_batch(const ScanQuery &query)
{
	return [ordered = query.spec.ordered](const FilteredRow &a, const FilteredRow &b) {
		return ordered ? is_farther(a, b) : hnsw::row_key(a.row) > hnsw::row_key(b.row);
	};
}

} /* namespace */

void measure_batch(FilteredSearch *search, Strategy strategy, ExactBatch &batch)
{
	constexpr double kGrowth = 4;
	ScanQuery &query = search->query;
	fmgr_info(query.spec.function, &batch.distance_function);
	query.by_operator = &batch.distance_function;
	const double sought = std::max(query.estimates.limit, kGrowth * search->returned.keys.size());
	const uint32 kept = rows_to_keep(static_cast<uint32>(std::min<double>(sought, kMaxSought)));
	const pg::FilterRows *members = strategy == Strategy::kExact ? search->bitmap.members : nullptr;
	batch.rows.clear();
	batch.complete = search_exactly(search->plan, query, members, kept, batch.rows, search->counters);
	std::make_heap(batch.rows.begin(), batch.rows.end(), order_of_batch(query));
}

RowStep next_measured_row(ExactBatch &batch, const ScanQuery &query, FilteredRow *row)
{
	if (batch.rows.empty())
		return batch.complete ? RowStep::kEnd : RowStep::kGivenUp;
	std::pop_heap(batch.rows.begin(), batch.rows.end(), order_of_batch(query));
	*row = batch.rows.back();
	batch.rows.pop_back();
	return RowStep::kRow;
}

bool take_unless_returned(FilteredSearch *search, const FilteredRow &row, TupleTableSlot *slot)
{
	if (was_returned(search->returned, hnsw::tid_of(row.row)) ||
		!search->plan.reader->fetch_version(hnsw::tid_of(row.row), slot))
		return false;
	note_returned(search->returned, slot, row.rank, row.distance);
	return true;
}

bool distance_of_current_row(const FilteredSearch &search, double *distance)
{
	*distance = search.returned.current.distance;
	return search.returned.current.rank == DistanceRank::kNumber;
}

} /* namespace vecext::search */
