/*
 * exact_search.cpp: see exact_search.h. A bitmap's rows are read page by page where the
 * table is a heap (member_scan.h), else one by one, and pages that it knows without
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
#include "search/run/member_scan.h"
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
	const MemberRows *members;
	FilteredCounters &counters;
	NearestRows nearest;
	uint32 rows_ahead = 0; /* the next members, whose vectors were read ahead */
};

/* What is to be tested on rows of a page of the bitmap. */
ExprState *filter_of(const SearchPlan &plan, const MemberPage &page)
{
	return page.lossy || page.recheck ? plan.quals : plan.rest;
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

void add_exact_page(ExactSearch &exact, const MemberPage &page)
{
	for (uint32 i = 0; i < page.count; i++) {
		const hnsw::RowId row = {static_cast<uint16>(page.block >> 16), static_cast<uint16>(page.block & 0xffff),
								 exact.members->offsets[page.first + i]};
		if (fetch_row(exact.plan, row, exact.plan.probe))
			add_exact(exact, filter_of(exact.plan, page), exact.plan.probe);
	}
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

/* Called before each member is measured. Where further conditions may reject most members, their vectors
 * would be read in vain. */
void read_vectors_ahead(ExactSearch &exact, uint32 position, uint32 row)
{
	static pg::RecentReads reads;
	if (exact.rows_ahead > 0) {
		exact.rows_ahead--;
		return;
	}
	const SearchPlan &plan = exact.plan;
	if (plan.index == nullptr || plan.rest != nullptr || exact.query.is_null || !reads.any())
		return;
	ItemPointerData tids[pages::kMostRowsAhead];
	uint32 count = 0;
	for (; position < exact.members->pages.size() && count < pages::kMostRowsAhead; position++, row = 0) {
		const MemberPage &page = exact.members->pages[position];
		for (; row < page.count && count < pages::kMostRowsAhead; row++, count++)
			ItemPointerSet(&tids[count], page.block, exact.members->offsets[page.first + row]);
	}
	plan.index->table.heap = plan.heap;
	plan.index->table.snapshot = plan.snapshot;
	pages::read_rows_ahead(hnsw::heap_values(plan.index->reader, plan.index->table), {tids, count});
	exact.rows_ahead = Max(count, 1U) - 1;
}

void add_exact_heap_page(ExactSearch &exact, MemberScan *scan, uint32 position)
{
	ExprState *filter = filter_of(exact.plan, exact.members->pages[position]);
	const bool vector_alone = filter == nullptr && exact.plan.column != 0;
	const int count = load_member_page(scan, position);
	for (int i = 0; i < count; i++) {
		read_vectors_ahead(exact, position, i);
		if (vector_alone) {
			add_exact_tuple(exact, &scan->rows[i]);
			continue;
		}
		ExecStoreBufferHeapTuple(&scan->rows[i], exact.plan.probe, scan->buffer);
		add_exact(exact, filter, exact.plan.probe);
	}
}

void search_members(ExactSearch &exact)
{
	const auto &pages = exact.members->pages;
	MemberScan *scan = nullptr;
	TableScanDesc lossy_scan = nullptr;
	if (can_scan_members(exact.plan.heap))
		scan = begin_member_scan(exact.plan.heap, exact.plan.snapshot, exact.members);
	for (uint32 i = 0; i < pages.size(); i++) {
		CHECK_FOR_INTERRUPTS();
		if (scan != nullptr)
			add_exact_heap_page(exact, scan, i);
		if (pages[i].lossy)
			add_exact_lossy_page(exact, &lossy_scan, pages[i].block);
		else if (scan == nullptr)
			add_exact_page(exact, pages[i]);
	}
	if (scan != nullptr)
		end_member_scan(scan);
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

bool can_read_members(Relation heap, const MemberRows &members)
{
	return members.lossy_pages == 0 || heap->rd_tableam->scan_set_tidrange != nullptr;
}

uint32 rows_to_keep(uint32 sought)
{
	const Size room = Size{1024} * work_mem / (2 * sizeof(FilteredRow));
	return static_cast<uint32>(std::clamp<Size>(room, sought, kMaxSought));
}

bool search_exactly(const SearchPlan &plan, const ScanQuery &query, const MemberRows *members, uint32 kept,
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
