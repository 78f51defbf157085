/*
 * exact_search.cpp: see exact_search.h. A bitmap's rows are read page by page where the
 * table is a heap, else one by one, and pages that it knows without
 * their rows by scans of ranges of row identifiers.
 */
#include <algorithm>

#include "search/run/exact_search.h"

extern "C" {
#include "access/htup_details.h"
#include "storage/predicate.h"
}

#include "pg/read_ahead.h"
#include "search/run/filtered_search.h"

namespace vecext::search {

namespace {

/* ---- the nearest rows ---- */

/* Rows are collected until there are twice as many as are kept. */
struct NearestRows {
	ArenaVector<FilteredRow> &rows;
	uint32 kept;
	bool complete; /* none was dropped */
};

void drop_farthest(NearestRows &nearest)
{
	FilteredRow *first = nearest.rows.begin();
	std::nth_element(first, first + nearest.kept, nearest.rows.end(),
					 [](const FilteredRow &a, const FilteredRow &b) { return is_farther(b, a); });
	nearest.rows.resize(nearest.kept);
	nearest.complete = false;
}

void add_row(NearestRows &nearest, const FilteredRow &row)
{
	nearest.rows.push_back(row);
	if (nearest.kept < kMaxSought && nearest.rows.size() >= 2 * nearest.kept)
		drop_farthest(nearest);
}

/* Rows added since others were dropped may be farther than those. */
void end_rows(NearestRows &nearest)
{
	if (!nearest.complete && nearest.rows.size() > nearest.kept)
		drop_farthest(nearest);
}

/* ---- reading them ---- */

struct ExactSearch {
	const SearchPlan &plan;
	const ScanQuery &query;
	const pg::FilterRows *members;
	FilteredTable &table;
	const hnsw::IndexSearch *graph;
	candidates::SearchStats &stats;
	NearestRows nearest;
};

/* What is to be tested on rows of a page of the bitmap. */
ExprState *filter_of(const ExactSearch &exact, BlockNumber block)
{
	return exact.members->needs_recheck(block) ? exact.plan.quals : exact.plan.rest;
}

candidates::Distance distance_to_query(ExactSearch &exact, NullableDatum value)
{
	if (value.isnull)
		return exact.table.order.of_null();
	FmgrInfo *by_operator = exact.query.by_operator;
	const Datum whole = exact.table.detoasted(value.value);
	return exact.table.order.of(by_operator != nullptr
									? DatumGetFloat8(FunctionCall2(by_operator, whole, exact.query.value))
									: hnsw::distance_of_value(exact.graph, whole));
}

/* Keeps a row that passes, whose vector `value` gives. From NULL all distances are NULL. */
template <class Value> void keep_exact(ExactSearch &exact, const ItemPointerData &tid, Value value)
{
	MemoryContext caller = MemoryContextSwitchTo(exact.table.value_context);
	const candidates::Distance distance =
		exact.query.is_null ? exact.table.order.of_null() : distance_to_query(exact, value());
	exact.stats.distances += distance.rank == DistanceRank::kNumber;
	MemoryContextReset(MemoryContextSwitchTo(caller));
	add_row(exact.nearest, {distance.value, tid, distance.rank, true, true});
}

void add_exact(ExactSearch &exact, ExprState *filter, TupleTableSlot *slot)
{
	if (exact.table.passes(filter, slot))
		keep_exact(exact, slot->tts_tid, [&] { return exact.table.stored_value(slot); });
}

/* A row of which nothing but the vector is looked at. */
void add_exact_tuple(ExactSearch &exact, HeapTuple tuple)
{
	exact.stats.rows_checked++;
	keep_exact(exact, tuple->t_self, [&] {
		NullableDatum value;
		value.value =
			pg::column_of_row(tuple, exact.table.column, RelationGetDescr(exact.table.relation), &value.isnull);
		return value;
	});
}

void add_exact_lossy_page(ExactSearch &exact, TableScanDesc *scan, BlockNumber block)
{
	ItemPointerData first, last;
	ItemPointerSet(&first, block, FirstOffsetNumber);
	ItemPointerSet(&last, block, MaxHeapTuplesPerPage);
	if (*scan == nullptr) {
		/* Such a scan takes no predicate locks by itself. */
		PredicateLockRelation(exact.table.relation, exact.table.snapshot);
		*scan = table_beginscan_tidrange(exact.table.relation, exact.table.snapshot, &first, &last);
	} else {
		table_rescan_tidrange(*scan, &first, &last);
	}
	while (table_scan_getnextslot_tidrange(*scan, ForwardScanDirection, exact.table.probe)) {
		CHECK_FOR_INTERRUPTS();
		add_exact(exact, exact.plan.quals, exact.table.probe);
	}
}

/* Returns whether it did. Where further conditions may reject most members, their vectors would be read in vain. */
bool read_vectors_ahead(ExactSearch &exact, std::span<const pg::Row> rows)
{
	static pg::RecentReads reads;
	if (exact.graph == nullptr || exact.plan.rest != nullptr || exact.query.is_null || !reads.any())
		return false;
	ItemPointerData tids[pages::kMostRowsAhead];
	std::ranges::transform(rows, tids, pg::tid_at);
	exact.table.prefetch_values({tids, rows.size()});
	return true;
}

void add_exact_heap_rows(ExactSearch &exact, std::span<const pg::Row> rows)
{
	bool has_read_ahead = false;
	exact.table.reader.for_each_page(rows, [&](BlockNumber block, Buffer buffer, std::span<HeapTupleData> tuples) {
		has_read_ahead = has_read_ahead || read_vectors_ahead(exact, rows);
		ExprState *filter = filter_of(exact, block);
		for (HeapTupleData &tuple : tuples)
			if (filter == nullptr && exact.table.column != 0)
				add_exact_tuple(exact, &tuple);
			else
				add_exact(exact, filter, ExecStoreBufferHeapTuple(&tuple, exact.table.probe, buffer));
	});
}

void add_exact_row(ExactSearch &exact, pg::Row row)
{
	CHECK_FOR_INTERRUPTS();
	if (exact.table.reader.fetch(pg::tid_at(row), exact.table.probe))
		add_exact(exact, filter_of(exact, pg::block_of(row)), exact.table.probe);
}

void search_members(ExactSearch &exact)
{
	const pg::RowSet &rows = exact.members->rows;
	if (exact.table.reader.is_heap())
		rows.for_each_batch<pages::kMostRowsAhead>([&](auto batch) { add_exact_heap_rows(exact, batch); });
	else
		rows.for_each([&](pg::Row row) { add_exact_row(exact, row); });
	TableScanDesc lossy_scan = nullptr;
	exact.members->lossy.for_each([&](pg::Row page) { add_exact_lossy_page(exact, &lossy_scan, pg::block_of(page)); });
	if (lossy_scan != nullptr)
		table_endscan(lossy_scan);
}

void search_table(ExactSearch &exact)
{
	TableScanDesc scan = table_beginscan(exact.table.relation, exact.table.snapshot, 0, nullptr);
	while (table_scan_getnextslot(scan, ForwardScanDirection, exact.table.probe)) {
		CHECK_FOR_INTERRUPTS();
		add_exact(exact, exact.plan.quals, exact.table.probe);
	}
	table_endscan(scan);
}

} /* namespace */

bool can_read_members(const FilteredSearch &search)
{
	return search.bitmap.members->lossy_pages == 0 || search.table->relation->rd_tableam->scan_set_tidrange != nullptr;
}

void measure_by_operator(FilteredSearch &search)
{
	ScanQuery &query = search.query;
	query.by_operator = static_cast<FmgrInfo *>(MemoryContextAlloc(search.query_context, sizeof(FmgrInfo)));
	fmgr_info_cxt(query.spec.function, query.by_operator, search.query_context);
}

/* Each row is added in a place that was read before. */
void measure_batch_again(FilteredSearch &search)
{
	FilteredTable &table = *search.table;
	const std::span<const FilteredRow> rows(search.batch.rows.begin(), search.batch.rows.size());
	search.batch.rows.clear();
	ExactSearch exact = {
		search.plan, search.query, nullptr, table, nullptr, search.stats, {search.batch.rows, kMaxSought, true}};
	for (const FilteredRow row : rows) {
		CHECK_FOR_INTERRUPTS();
		if (row.is_version ? table.reader.fetch_version(row.tid, table.probe)
						   : table.reader.fetch(row.tid, table.probe))
			keep_exact(exact, table.probe->tts_tid, [&] { return table.stored_value(table.probe); });
	}
}

uint32 search_exactly(FilteredSearch &search, uint32 sought, const hnsw::IndexSearch *graph)
{
	/* Without an order, no row needs measuring or keeping, and EXISTS can end the scan early. */
	if (search.strategy == Strategy::kTable && !search.query.spec.ordered) {
		search.batch.table_scan = table_beginscan(search.table->relation, search.table->snapshot, 0, nullptr);
		search.batch.complete = true;
		return sought;
	}
	const Size room = Size{1024} * work_mem / (2 * sizeof(FilteredRow));
	const auto kept = static_cast<uint32>(std::clamp<Size>(room, sought, kMaxSought));
	search.batch.rows.clear();
	const NearestRows nearest = {.rows = search.batch.rows, .kept = kept, .complete = true};
	ExactSearch exact = {search.plan, search.query, search.bitmap.members, *search.table, graph, search.stats, nearest};
	if (search.strategy == Strategy::kExact)
		search_members(exact);
	else
		search_table(exact);
	end_rows(exact.nearest);
	search.batch.complete = exact.nearest.complete;
	return kept;
}

void search_by_operator(FilteredSearch &search)
{
	constexpr double kGrowth = 4;
	search.stats.searches++;
	measure_by_operator(search);
	const double sought = std::max(search.query.estimates.limit, kGrowth * search.returned.keys.size());
	search_exactly(search, static_cast<uint32>(std::min<double>(sought, kMaxSought)), nullptr);
}

} /* namespace vecext::search */
