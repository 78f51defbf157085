/*
 * exact_search.cpp: see exact_search.h. A bitmap's rows are read page by page where the
 * table is a heap, else one by one, and pages that it knows without
 * their rows by scans of ranges of row identifiers.
 */
#include <algorithm>
#include <limits>

#include "search/run/exact_search.h"

extern "C" {
#include "access/htup_details.h"
#include "storage/predicate.h"
}

#include "pg/read_ahead.h"
#include "search/run/row_check.h"
#include "search/run/strategy_choice.h"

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
	FilteredCounters &counters;
	NearestRows nearest;
};

/* What is to be tested on rows of a page of the bitmap. */
ExprState *filter_of(const ExactSearch &exact, BlockNumber block)
{
	return exact.members->needs_recheck(block) ? exact.plan.quals : exact.plan.rest;
}

/* Keeps a row that passes, whose distance `measure` gives. From NULL all are NULL. */
template <class Measure> void keep_exact(ExactSearch &exact, const ItemPointerData &tid, Measure measure)
{
	MemoryContext caller = MemoryContextSwitchTo(exact.plan.filter_context->ecxt_per_tuple_memory);
	constexpr double kNone = std::numeric_limits<double>::infinity();
	double distance = kNone;
	const DistanceRank rank = exact.query.is_null ? rank_of_null(exact.query) : measure(&distance);
	if (rank == DistanceRank::kNumber)
		exact.counters.distances++;
	else
		distance = kNone;
	MemoryContextSwitchTo(caller);
	ResetExprContext(exact.plan.filter_context);
	add_row(exact.nearest, {distance, hnsw::row_of(tid), rank, true});
}

void add_exact(ExactSearch &exact, ExprState *filter, TupleTableSlot *slot)
{
	if (exact.plan.quals != nullptr && !passes(exact.plan, exact.counters, filter, slot))
		return;
	keep_exact(exact, slot->tts_tid,
			   [&](double *distance) { return distance_of_row(exact.plan, exact.query, slot, distance); });
}

/* A row of which nothing but the vector is looked at. */
void add_exact_tuple(ExactSearch &exact, HeapTuple tuple)
{
	exact.counters.rows_checked++;
	keep_exact(exact, tuple->t_self, [&](double *distance) {
		NullableDatum value;
		value.value = pg::column_of_row(tuple, exact.plan.column, RelationGetDescr(exact.plan.heap), &value.isnull);
		return distance_of_value(exact.plan, exact.query, value, distance);
	});
}

void add_exact_range(ExactSearch &exact, TableScanDesc scan)
{
	while (table_scan_getnextslot_tidrange(scan, ForwardScanDirection, exact.plan.probe)) {
		CHECK_FOR_INTERRUPTS();
		add_exact(exact, exact.plan.quals, exact.plan.probe);
	}
}

void add_exact_lossy_page(ExactSearch &exact, TableScanDesc *scan, BlockNumber block)
{
	ItemPointerData first, last;
	ItemPointerSet(&first, block, FirstOffsetNumber);
	ItemPointerSet(&last, block, MaxHeapTuplesPerPage);
	if (*scan == nullptr) {
		/* Such a scan takes no predicate locks by itself. */
		PredicateLockRelation(exact.plan.heap, exact.plan.snapshot);
		*scan = table_beginscan_tidrange(exact.plan.heap, exact.plan.snapshot, &first, &last);
	} else {
		table_rescan_tidrange(*scan, &first, &last);
	}
	add_exact_range(exact, *scan);
}

/* Returns whether it did. Where further conditions may reject most members, their vectors would be read in vain. */
bool read_vectors_ahead(ExactSearch &exact, std::span<const pg::Row> rows)
{
	static pg::RecentReads reads;
	const SearchPlan &plan = exact.plan;
	if (plan.index == nullptr || plan.rest != nullptr || exact.query.is_null || !reads.any())
		return false;
	ItemPointerData tids[pages::kMostRowsAhead];
	std::ranges::transform(rows, tids, pg::tid_at);
	plan.index->table.heap = plan.heap;
	plan.index->table.snapshot = plan.snapshot;
	pages::read_rows_ahead(hnsw::heap_values(plan.index->reader, plan.index->table), {tids, rows.size()});
	return true;
}

void add_exact_heap_rows(ExactSearch &exact, std::span<const pg::Row> rows)
{
	bool has_read_ahead = false;
	exact.plan.reader->for_each_page(rows, [&](BlockNumber block, Buffer buffer, std::span<HeapTupleData> tuples) {
		has_read_ahead = has_read_ahead || read_vectors_ahead(exact, rows);
		ExprState *filter = filter_of(exact, block);
		for (HeapTupleData &tuple : tuples)
			if (filter == nullptr && exact.plan.column != 0)
				add_exact_tuple(exact, &tuple);
			else
				add_exact(exact, filter, ExecStoreBufferHeapTuple(&tuple, exact.plan.probe, buffer));
	});
}

void add_exact_row(ExactSearch &exact, pg::Row row)
{
	CHECK_FOR_INTERRUPTS();
	if (exact.plan.reader->fetch(pg::tid_at(row), exact.plan.probe))
		add_exact(exact, filter_of(exact, pg::block_of(row)), exact.plan.probe);
}

void search_members(ExactSearch &exact)
{
	const pg::RowSet &rows = exact.members->rows;
	if (exact.plan.reader->is_heap())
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
	TableScanDesc scan = table_beginscan(exact.plan.heap, exact.plan.snapshot, 0, nullptr);
	while (table_scan_getnextslot(scan, ForwardScanDirection, exact.plan.probe)) {
		CHECK_FOR_INTERRUPTS();
		add_exact(exact, exact.plan.quals, exact.plan.probe);
	}
	table_endscan(scan);
}

} /* namespace */

bool can_read_members(Relation heap, const pg::FilterRows &members)
{
	return members.lossy_pages == 0 || heap->rd_tableam->scan_set_tidrange != nullptr;
}

uint32 rows_to_keep(uint32 sought)
{
	const Size room = Size{1024} * work_mem / (2 * sizeof(FilteredRow));
	return static_cast<uint32>(std::clamp<Size>(room, sought, kMaxSought));
}

bool search_exactly(const SearchPlan &plan, const ScanQuery &query, const pg::FilterRows *members, uint32 kept,
					ArenaVector<FilteredRow> &rows, FilteredCounters &counters)
{
	ExactSearch exact = {plan, query, members, counters, {.rows = rows, .kept = kept, .complete = true}};
	if (members != nullptr)
		search_members(exact);
	else
		search_table(exact);
	end_rows(exact.nearest);
	return exact.nearest.complete;
}

} /* namespace vecext::search */
