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

#include "search/run/member_scan.h"
#include "search/run/row_check.h"
#include "search/run/strategy_choice.h"

namespace vecext::pg {

namespace {

/* ---- the nearest rows ---- */

/* Rows are collected until there are twice as many as are kept. */
void begin_rows(FilteredSearch *search)
{
	const Size room = Size{1024} * work_mem / (2 * sizeof(FilteredRow));
	search->sought = static_cast<uint32>(std::clamp<Size>(room, search->sought, kMaxSought));
	search->complete = true;
}

void drop_farthest(FilteredSearch *search)
{
	FilteredRow *first = search->rows.begin();
	std::nth_element(first, first + search->sought, search->rows.end(),
					 [](const FilteredRow &a, const FilteredRow &b) { return is_farther(b, a); });
	search->rows.resize(search->sought);
	search->complete = false;
}

void add_row(FilteredSearch *search, const FilteredRow &row)
{
	search->rows.push_back(row);
	if (search->sought < kMaxSought && search->rows.size() >= 2 * search->sought)
		drop_farthest(search);
}

/* Rows added since others were dropped may be farther than those. */
void end_rows(FilteredSearch *search)
{
	if (!search->complete && search->rows.size() > search->sought)
		drop_farthest(search);
}

/* ---- reading them ---- */

/* What is to be tested on rows of a page of the bitmap. */
ExprState *filter_of(const FilteredSearch *search, const MemberPage &page)
{
	return page.lossy || page.recheck ? search->quals : search->rest;
}

/* Keeps a row that passes, whose distance `measure` gives. From NULL all are NULL. */
template <class Measure> void keep_exact(FilteredSearch *search, const ItemPointerData &tid, Measure measure)
{
	MemoryContext caller = MemoryContextSwitchTo(search->filter_context->ecxt_per_tuple_memory);
	constexpr double kNone = std::numeric_limits<double>::infinity();
	double distance = kNone;
	const DistanceRank rank = search->query_is_null ? rank_of_null(search) : measure(&distance);
	if (rank == DistanceRank::kNumber)
		search->counters.distances++;
	else
		distance = kNone;
	MemoryContextSwitchTo(caller);
	ResetExprContext(search->filter_context);
	add_row(search, {distance, row_of(tid), rank});
}

void add_exact(FilteredSearch *search, ExprState *filter, TupleTableSlot *slot)
{
	if (search->quals != nullptr && !passes(search, filter, slot))
		return;
	keep_exact(search, slot->tts_tid, [&](double *distance) { return distance_of_row(search, slot, distance); });
}

/* A row of which nothing but the vector is looked at. */
void add_exact_tuple(FilteredSearch *search, HeapTuple tuple)
{
	search->counters.rows_checked++;
	search->checked++;
	keep_exact(search, tuple->t_self, [&](double *distance) {
		NullableDatum value;
		value.value = column_of_row(tuple, search->column, RelationGetDescr(search->heap), &value.isnull);
		return distance_of_value(search, value, distance);
	});
}

void add_exact_page(FilteredSearch *search, const MemberPage &page)
{
	for (uint32 i = 0; i < page.count; i++) {
		const RowId row = {static_cast<uint16>(page.block >> 16), static_cast<uint16>(page.block & 0xffff),
						   search->members->offsets[page.first + i]};
		if (fetch_row(search, row, search->probe))
			add_exact(search, filter_of(search, page), search->probe);
	}
}

void add_exact_range(FilteredSearch *search, TableScanDesc scan)
{
	while (table_scan_getnextslot_tidrange(scan, ForwardScanDirection, search->probe)) {
		CHECK_FOR_INTERRUPTS();
		add_exact(search, search->quals, search->probe);
	}
}

void add_exact_lossy_page(FilteredSearch *search, TableScanDesc *scan, BlockNumber block)
{
	ItemPointerData first, last;
	ItemPointerSet(&first, block, FirstOffsetNumber);
	ItemPointerSet(&last, block, MaxHeapTuplesPerPage);
	if (*scan == nullptr) {
		/* Such a scan takes no predicate locks by itself. */
		PredicateLockRelation(search->heap, search->snapshot);
		*scan = table_beginscan_tidrange(search->heap, search->snapshot, &first, &last);
	} else {
		table_rescan_tidrange(*scan, &first, &last);
	}
	add_exact_range(search, *scan);
}

void add_exact_heap_page(FilteredSearch *search, MemberScan *scan, uint32 position)
{
	ExprState *filter = filter_of(search, search->members->pages[position]);
	const bool vector_alone = filter == nullptr && search->column != 0;
	const int count = load_member_page(scan, position);
	for (int i = 0; i < count; i++) {
		if (vector_alone) {
			add_exact_tuple(search, &scan->rows[i]);
			continue;
		}
		ExecStoreBufferHeapTuple(&scan->rows[i], search->probe, scan->buffer);
		add_exact(search, filter, search->probe);
	}
}

} /* namespace */

bool can_read_members(const FilteredSearch *search)
{
	return search->members->lossy_pages == 0 || search->heap->rd_tableam->scan_set_tidrange != nullptr;
}

void search_members(FilteredSearch *search)
{
	const auto &pages = search->members->pages;
	begin_rows(search);
	MemberScan *scan = nullptr;
	TableScanDesc lossy_scan = nullptr;
	if (can_scan_members(search->heap))
		scan = begin_member_scan(search->heap, search->snapshot, search->members);
	for (uint32 i = 0; i < pages.size(); i++) {
		CHECK_FOR_INTERRUPTS();
		if (scan != nullptr)
			add_exact_heap_page(search, scan, i);
		if (pages[i].lossy)
			add_exact_lossy_page(search, &lossy_scan, pages[i].block);
		else if (scan == nullptr)
			add_exact_page(search, pages[i]);
	}
	if (scan != nullptr)
		end_member_scan(scan);
	if (lossy_scan != nullptr)
		table_endscan(lossy_scan);
	end_rows(search);
}

void search_table(FilteredSearch *search)
{
	begin_rows(search);
	TableScanDesc scan = table_beginscan(search->heap, search->snapshot, 0, nullptr);
	while (table_scan_getnextslot(scan, ForwardScanDirection, search->probe)) {
		CHECK_FOR_INTERRUPTS();
		add_exact(search, search->quals, search->probe);
	}
	table_endscan(scan);
	end_rows(search);
}

} /* namespace vecext::pg */
