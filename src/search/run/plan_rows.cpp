/*
 * plan_rows.cpp: see plan_rows.h.
 */
#include <algorithm>
#include <array>
#include <numeric>

#include "search/run/plan_rows.h"

extern "C" {
#include "access/genam.h"
#include "access/relscan.h"
#include "catalog/pg_am_d.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "utils/rel.h"
}

#include "pg/storage/btree_lookup.h"

namespace vecext::search {

namespace {

/* A TIDBitmap of so many rows would fit work_mem without becoming lossy. */
uint32 most_listed_rows()
{
	constexpr double kMost = 1 << 20;
	return static_cast<uint32>(std::min<double>(tbm_calculate_entries(Size{1024} * work_mem), kMost));
}

/* A radix sort, which skips the bytes that all keys share. */
void sort_row_keys(ArenaVector<pg::Row> &keys)
{
	if (std::is_sorted(keys.begin(), keys.end()))
		return;
	uint64 differing = 0;
	for (const pg::Row key : keys)
		differing |= key ^ keys[0];
	auto sorted = pg::new_vector<pg::Row>();
	sorted.resize(keys.size());
	for (int shift = 0; differing >> shift != 0; shift += BITS_PER_BYTE) {
		const auto digit = [shift](pg::Row key) { return static_cast<uint8>(key >> shift); };
		if (digit(differing) == 0)
			continue;
		std::array<uint32, UINT8_MAX + 1> places = {};
		for (const pg::Row key : keys)
			places[digit(key)]++;
		std::exclusive_scan(places.begin(), places.end(), places.begin(), 0U);
		for (const pg::Row key : keys)
			sorted[places[digit(key)]++] = key;
		std::swap(keys, sorted);
	}
	pfree(sorted.begin());
}

/* False if the scan has `most` rows or more. */
bool list_rows(IndexScanDesc scan, ArenaVector<pg::Row> &keys, double most)
{
	if (pg::look_up_array(scan, most, keys))
		return true;
	keys.clear();
	while (keys.size() < most) {
		CHECK_FOR_INTERRUPTS();
		const ItemPointerData *tid = index_getnext_tid(scan, ForwardScanDirection);
		if (tid == nullptr)
			return true;
		keys.push_back(pg::row_at(*tid));
	}
	return false;
}

/* Of the rows listed and the rest of the scan. Adds the number of the latter to *rows. */
TIDBitmap *spill_rows(IndexScanDesc scan, const ArenaVector<pg::Row> &keys, double *rows)
{
	TIDBitmap *bitmap = tbm_create(int64{1024} * work_mem, nullptr);
	for (const pg::Row key : keys) {
		ItemPointerData tid = pg::tid_at(key);
		tbm_add_tuples(bitmap, &tid, 1, false);
	}
	while (ItemPointerData *tid = index_getnext_tid(scan, ForwardScanDirection)) {
		CHECK_FOR_INTERRUPTS();
		tbm_add_tuples(bitmap, tid, 1, false);
		++*rows;
	}
	return bitmap;
}

/* Frees the bitmap. */
void take_bitmap(TIDBitmap *bitmap, pg::FilterRows &result)
{
	pg::for_each_bitmap_page(bitmap, [&](BlockNumber block, const OffsetNumber *offsets, int count, bool recheck) {
		CHECK_FOR_INTERRUPTS();
		if (count < 0) {
			result.lossy.append(pg::row_at(block, 0));
			return;
		}
		if (recheck)
			result.recheck.append(pg::row_at(block, 0));
		pg::Row rows[MaxHeapTuplesPerPage];
		for (int i = 0; i < count; i++)
			rows[i] = pg::row_at(block, offsets[i]);
		result.rows.append(std::span(rows, count));
	});
	tbm_free(bitmap);
}

bool is_small_btree_scan(const PlanState *source, double rows)
{
	if (!IsA(source, BitmapIndexScanState))
		return false;
	const auto *node = reinterpret_cast<const BitmapIndexScanState *>(source);
	return node->biss_RelationDesc->rd_rel->relam == BTREE_AM_OID && node->biss_NumArrayKeys == 0 &&
		   rows < most_listed_rows();
}

bool read_btree_rows(const PlanBitmap &plan, double budget, pg::FilterRows &result)
{
	PlanState *source = plan.source;
	auto *node = reinterpret_cast<BitmapIndexScanState *>(source);
	if (source->chgParam != nullptr || (node->biss_NumRuntimeKeys > 0 && !node->biss_RuntimeKeysReady))
		ExecReScan(source);
	if (source->instrument != nullptr)
		InstrStartNode(source->instrument);
	/* PostgreSQL 18 asserts that a scan has a table if, and only if, it is read row by row. */
	IndexScanDesc scan = node->biss_ScanDesc;
	scan->heapRelation = plan.table;
	auto keys = pg::new_vector<pg::Row>();
	keys.reserve(1024);
	const double too_many = too_many_rows(plan, budget);
	const bool listed = list_rows(scan, keys, std::min<double>(too_many, most_listed_rows()));
	const bool gives_up = !listed && keys.size() >= too_many;
	double rows = keys.size();
	TIDBitmap *bitmap = listed || gives_up ? nullptr : spill_rows(scan, keys, &rows);
	scan->heapRelation = nullptr;
	if (source->instrument != nullptr)
		InstrStopNode(source->instrument, rows);
	if (gives_up) {
		ExecReScan(source);
	} else if (listed) {
		sort_row_keys(keys);
		/* VACUUM may have let a new row take the place of one that the scan had met. */
		result.rows.append({keys.begin(), std::unique(keys.begin(), keys.end())});
	} else {
		take_bitmap(bitmap, result);
	}
	pfree(keys.begin());
	return !gives_up;
}

TIDBitmap *run_bitmap_plan(PlanState *source)
{
	Node *bitmap = MultiExecProcNode(source);
	if (bitmap == nullptr || !IsA(bitmap, TIDBitmap))
		elog(ERROR, "unrecognized result from subplan");
	return reinterpret_cast<TIDBitmap *>(bitmap);
}

} /* namespace */

/* A generic plan expects 0.5 % of the rows in any range. A row's cost includes its use afterwards. */
double too_many_rows(const PlanBitmap &plan, double budget)
{
	constexpr double kFarMore = 8, kNanosecondsPerRow = 160;
	return std::max(kFarMore * plan.expected_rows, budget / kNanosecondsPerRow);
}

bool read_plan_rows(const PlanBitmap &plan, double budget, pg::FilterRows &result)
{
	/* As the executor runs its nodes: what a scan keeps for its next run must last. */
	MemoryContext caller = MemoryContextSwitchTo(plan.source->state->es_query_cxt);
	bool is_complete = true;
	if (is_small_btree_scan(plan.source, plan.expected_rows))
		is_complete = read_btree_rows(plan, budget, result);
	else
		take_bitmap(run_bitmap_plan(plan.source), result);
	MemoryContextSwitchTo(caller);
	return is_complete;
}

} /* namespace vecext::search */
