/*
 * btree_members.cpp: see btree_members.h.
 */
#include <algorithm>
#include <array>
#include <numeric>

#include "search/run/btree_members.h"

extern "C" {
#include "access/genam.h"
#include "access/relscan.h"
#include "catalog/pg_am_d.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "utils/rel.h"
}

#include "pg/arena.h"

namespace vecext::search {

namespace {

/* A TIDBitmap of so many rows would fit work_mem without becoming lossy. */
uint32 most_listed_rows()
{
	constexpr double kMost = 1 << 20;
	return static_cast<uint32>(std::min<double>(tbm_calculate_entries(Size{1024} * work_mem), kMost));
}

/* A radix sort, which skips the bytes that all keys share. */
void sort_row_keys(ArenaVector<uint64> &keys)
{
	if (std::is_sorted(keys.begin(), keys.end()))
		return;
	uint64 differing = 0;
	for (const uint64 key : keys)
		differing |= key ^ keys[0];
	ArenaVector<uint64> sorted;
	sorted.init(pg::context_arena(CurrentMemoryContext), keys.size());
	sorted.resize(keys.size());
	for (int shift = 0; differing >> shift != 0; shift += BITS_PER_BYTE) {
		const auto digit = [shift](uint64 key) { return static_cast<uint8>(key >> shift); };
		if (digit(differing) == 0)
			continue;
		std::array<uint32, UINT8_MAX + 1> places = {};
		for (const uint64 key : keys)
			places[digit(key)]++;
		std::exclusive_scan(places.begin(), places.end(), places.begin(), 0U);
		for (const uint64 key : keys)
			sorted[places[digit(key)]++] = key;
		std::swap(keys, sorted);
	}
	pfree(sorted.begin());
}

/* False if the scan has `most` rows or more. */
bool list_rows(IndexScanDesc scan, ArenaVector<uint64> &keys, double most)
{
	while (keys.size() < most) {
		CHECK_FOR_INTERRUPTS();
		const ItemPointerData *tid = index_getnext_tid(scan, ForwardScanDirection);
		if (tid == nullptr)
			return true;
		keys.push_back(member_key(*tid));
	}
	return false;
}

/* Of the rows listed and the rest of the scan. Adds the number of the latter to *rows. */
TIDBitmap *spill_rows(IndexScanDesc scan, const ArenaVector<uint64> &keys, double *rows)
{
	TIDBitmap *bitmap = tbm_create(int64{1024} * work_mem, nullptr);
	for (const uint64 key : keys) {
		ItemPointerData tid = member_tid(key);
		tbm_add_tuples(bitmap, &tid, 1, false);
	}
	while (ItemPointerData *tid = index_getnext_tid(scan, ForwardScanDirection)) {
		CHECK_FOR_INTERRUPTS();
		tbm_add_tuples(bitmap, tid, 1, false);
		++*rows;
	}
	return bitmap;
}

} /* namespace */

bool is_small_btree_scan(const PlanState *source)
{
	if (!IsA(source, BitmapIndexScanState))
		return false;
	const auto *node = reinterpret_cast<const BitmapIndexScanState *>(source);
	return node->biss_RelationDesc->rd_rel->relam == BTREE_AM_OID && node->biss_NumArrayKeys == 0 &&
		   source->plan->plan_rows < most_listed_rows();
}

MemberRows *read_btree_members(PlanState *source, Relation table, MemoryContext context, double budget)
{
	auto *node = reinterpret_cast<BitmapIndexScanState *>(source);
	if (source->chgParam != nullptr || (node->biss_NumRuntimeKeys > 0 && !node->biss_RuntimeKeysReady))
		ExecReScan(source);
	if (source->instrument != nullptr)
		InstrStartNode(source->instrument);
	/* PostgreSQL 18 asserts that a scan has a table if, and only if, it is read row by row. */
	IndexScanDesc scan = node->biss_ScanDesc;
	scan->heapRelation = table;
	ArenaVector<uint64> keys;
	keys.init(pg::context_arena(context), 1024);
	/* A generic plan expects 0.5 % of the rows in any range. A row's cost includes its use afterwards. */
	constexpr double kFarMore = 8, kNanosecondsPerRow = 160;
	const double too_many = std::max(kFarMore * source->plan->plan_rows, budget / kNanosecondsPerRow);
	const bool listed = list_rows(scan, keys, std::min<double>(too_many, most_listed_rows()));
	const bool gives_up = !listed && keys.size() >= too_many;
	double rows = keys.size();
	TIDBitmap *bitmap = listed || gives_up ? nullptr : spill_rows(scan, keys, &rows);
	scan->heapRelation = nullptr;
	if (source->instrument != nullptr)
		InstrStopNode(source->instrument, rows);
	if (gives_up) {
		pfree(keys.begin());
		ExecReScan(source);
		return nullptr;
	}

	MemoryContext caller = MemoryContextSwitchTo(context);
	if (listed)
		sort_row_keys(keys);
	MemberRows *members = listed ? collect_members({keys.begin(), keys.size()}) : collect_members(bitmap);
	MemoryContextSwitchTo(caller);
	pfree(keys.begin());
	if (bitmap != nullptr)
		tbm_free(bitmap);
	return members;
}

} /* namespace vecext::search */
