/*
 * plan_rows.cpp: see plan_rows.h.
 */
#include <algorithm>
#include <array>
#include <numeric>
#include <optional>

#include "search/run/plan_rows.h"

extern "C" {
#include "access/genam.h"
#include "access/relscan.h"
#include "catalog/pg_am_d.h"
#include "executor/executor.h"
#include "executor/instrument.h"
#include "miscadmin.h"
#include "utils/rel.h"
}

#include "inverted/search/sources.h"
#include "pg/storage/btree_lookup.h"

namespace vecext::search {

namespace {

/* A radix sort, which skips the bytes that all keys share. */
void sort_row_keys(ArenaVector<pg::Row> &keys)
{
	if (std::is_sorted(keys.begin(), keys.end()))
		return;
	uint64 differing = 0;
	for (const pg::Row key : keys)
		differing |= key ^ keys[0];
	ArenaVector<pg::Row> sorted;
	sorted.init(pg::context_arena(GetMemoryChunkContext(keys.begin())), 0);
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

/* The rows that a B-tree or an inverted index has given for this query. */
struct ListedScan {
	BitmapIndexScanState *node;
	ArenaVector<pg::Row> rows; /* ascending once it has ended */
	bool is_paused = false;    /* after those rows */
	bool has_ended = false;
	bool needs_recheck = false;
	Sample sample = {};               /* of the table's rows, by the keys */
	std::optional<double> share = {}; /* of those that pass, if the index can tell */

	/* Until there are `most` rows. EXPLAIN gets the figures of MultiExecProcNode(). */
	void read(Relation table, double most)
	{
		if (rows.size() >= most)
			return;
		if (!is_paused)
			rows.clear();
		const uint32 before = rows.size();
		if (node->ss.ps.instrument != nullptr)
			InstrStartNode(node->ss.ps.instrument);
		/* PostgreSQL 18 asserts that a scan has a table if, and only if, it is read row by row. */
		IndexScanDesc scan = node->biss_ScanDesc;
		scan->heapRelation = table;
		for (has_ended = !is_paused && pg::look_up_array(scan, most, rows); !has_ended && rows.size() < most;) {
			CHECK_FOR_INTERRUPTS();
			const ItemPointerData *tid = index_getnext_tid(scan, ForwardScanDirection);
			has_ended = tid == nullptr;
			is_paused = true;
			if (!has_ended)
				rows.push_back(pg::row_at(*tid));
			needs_recheck |= !has_ended && scan->xs_recheck;
		}
		scan->heapRelation = nullptr;
		if (node->ss.ps.instrument != nullptr)
			InstrStopNode(node->ss.ps.instrument, rows.size() - before);
		if (has_ended)
			sort_row_keys(rows);
	}
};

/* Whether each key is an operator on a column and one value. */
bool has_plain_keys(const BitmapIndexScanState *node)
{
	const auto is_plain = [&](const ScanKeyData &key) {
		return key.sk_flags == 0 && node->biss_RelationDesc->rd_index->indkey.values[key.sk_attno - 1] > 0;
	};
	return node->biss_NumArrayKeys == 0 && RelationGetIndexPredicate(node->biss_RelationDesc) == NIL &&
		   std::all_of(node->biss_ScanKeys, node->biss_ScanKeys + node->biss_NumScanKeys, is_plain);
}

/* The planner gives an index only operators that may see rows before the policies. */
bool probe_passes_keys(BitmapIndexScanState *node, FilteredTable &table)
{
	MemoryContext caller = MemoryContextSwitchTo(table.value_context);
	bool passes = true, is_null = false;
	for (int i = 0; passes && i < node->biss_NumScanKeys; i++) {
		ScanKeyData &key = node->biss_ScanKeys[i];
		const Datum value =
			slot_getattr(table.probe, node->biss_RelationDesc->rd_index->indkey.values[key.sk_attno - 1], &is_null);
		fmgr_info_set_expr(static_cast<Node *>(list_nth(castNode(BitmapIndexScan, node->ss.ps.plan)->indexqual, i)),
						   &key.sk_func);
		passes = !is_null && DatumGetBool(FunctionCall2Coll(&key.sk_func, key.sk_collation, value, key.sk_argument));
	}
	MemoryContextReset(MemoryContextSwitchTo(caller));
	return passes;
}

/* Budgets are in rows of a B-tree. */
struct BitmapReader {
	static constexpr double kRowsPerLookup = 40;

	/* The rows of a plan. */
	struct Part {
		double count;                     /* at most */
		TIDBitmap *bitmap;                /* null: they are listed */
		ArenaVector<pg::Row> listed = {}; /* ascending */
		bool needs_recheck = false;       /* of the listed rows */

		double work() const { return count * (bitmap != nullptr ? kRowsPerHashed : 1); }
	};

	FilteredSearch &search;
	const FilterEstimates &table;
	/* So many listed rows fit work_mem while they are sorted. */
	double room = std::min<double>(1024.0 * work_mem / (2 * sizeof(pg::Row)), 1 << 22);
	bool has_left_out = false;
	bool lacked_budget = false; /* for a part that might have been worth its cost */

	/* Draws enough rows to tell whether there are more than `most`, unless that costs as much as those would. */
	double sample_rows(ListedScan &scan, double expected, double most) const
	{
		constexpr double kHitsAtMost = 3, kRowsPerDraw = 30, kLeastDraws = 16, kEnoughHits = 6;
		const double draws = std::max(std::min(kHitsAtMost * table.rows / most, most / kRowsPerDraw), kLeastDraws);
		for (auto i = static_cast<int>(scan.sample.drawn); i < draws && scan.sample.hits < kEnoughHits; i++)
			if (search.table->draw_row(static_cast<BlockNumber>(table.pages)))
				scan.sample.add(probe_passes_keys(scan.node, *search.table));
		return scan.sample.correct(expected, table.rows);
	}

	/* Only a few scans are kept, because an OR may have thousands. */
	std::optional<Part> read_or_resume(BitmapIndexScanState *node, double most)
	{
		constexpr int kMostKept = 16;
		ListCell *cell;
		foreach (cell, search.listed_scans)
			if (auto *kept = static_cast<ListedScan *>(lfirst(cell)); kept->node == node)
				return read_scan(*kept, most);
		MemoryContext caller = MemoryContextSwitchTo(search.query_context);
		auto *scan = candidates::create<ListedScan>(ListedScan{node, pg::new_vector<pg::Row>()});
		scan->rows.reserve(1024);
		const bool is_kept = list_length(search.listed_scans) < kMostKept;
		if (is_kept)
			search.listed_scans = lappend(search.listed_scans, scan);
		MemoryContextSwitchTo(caller);
		const std::optional<Part> part = read_scan(*scan, most);
		if (!is_kept)
			pfree(scan->rows.begin());
		return part;
	}

	static Part part_of(const ListedScan &scan)
	{
		Part part = {static_cast<double>(scan.rows.size()), nullptr, pg::new_vector<pg::Row>(), scan.needs_recheck};
		part.listed.reserve(scan.rows.size() + 1); /* release() needs memory to free */
		part.listed.resize(scan.rows.size());
		std::ranges::copy(scan.rows, part.listed.begin());
		return part;
	}

	/* Only its Instrumentation tells how many rows a scan has added. */
	static Part hashed_part(PlanState *scan)
	{
		if (scan->instrument == nullptr)
			scan->instrument = InstrAlloc(1, INSTRUMENT_ROWS, false);
		const double before = scan->instrument->tuplecount;
		auto *bitmap = reinterpret_cast<TIDBitmap *>(MultiExecProcNode(scan));
		return {scan->instrument->tuplecount - before, bitmap};
	}

	std::optional<Part> read_scan(ListedScan &scan, double most)
	{
		constexpr double kRowsWorthSample = 8000;
		if (scan.has_ended)
			return part_of(scan);
		BitmapIndexScanState *node = scan.node;
		const BitmapSize size = search.bitmap.lists->size_of(&node->ss.ps, search.query.estimates.rows);
		double expected = std::max<double>(size.members * table.rows, scan.rows.size());
		if (size.keys * table.rows * kRowsPerKey + size.fetch_cost * kRowsPerLookup > most)
			return std::nullopt;
		if (!scan.is_paused)
			ExecReScan(&node->ss.ps);
		const bool can_stop = node->biss_RelationDesc->rd_rel->relam == BTREE_AM_OID && node->biss_NumArrayKeys == 0;
		std::optional<double> &share = scan.share;
		if (!share && node->biss_NumArrayKeys == 0) /* an empty array leaves the keys unset */
			share = inverted::share_of_scan(node->biss_ScanDesc);
		const bool needs_sample = can_stop ? expected > most && most > kRowsWorthSample
										   : !search.query.spec.knows_values || expected * kRowsPerHashed > most;
		if (share || (needs_sample && most < table.rows * kRowsPerHashed && has_plain_keys(node))) {
			expected = share ? *share * table.rows : sample_rows(scan, expected, most / kRowsPerHashed);
			if (expected > most)
				return std::nullopt;
		}
		if ((can_stop || share) && std::min(expected, most) < room)
			scan.read(search.table->relation, can_stop ? std::min(most, room) : room);
		if (scan.has_ended)
			return part_of(scan);
		expected = std::max<double>(expected, scan.rows.size());
		if (expected * kRowsPerHashed > most)
			return std::nullopt;
		if (std::exchange(scan.is_paused, false))
			ExecReScan(&node->ss.ps);
		return hashed_part(&node->ss.ps);
	}

	static void release(Part part) { part.bitmap != nullptr ? tbm_free(part.bitmap) : pfree(part.listed.begin()); }

	static TIDBitmap *as_bitmap(Part &part)
	{
		if (part.bitmap != nullptr)
			return part.bitmap;
		part.bitmap = tbm_create(int64{1024} * work_mem, nullptr);
		for (const pg::Row row : part.listed) {
			ItemPointerData tid = pg::tid_at(row);
			tbm_add_tuples(part.bitmap, &tid, 1, part.needs_recheck);
		}
		pfree(part.listed.begin());
		return part.bitmap;
	}

	/* It releases the part. */
	void merge(Part &all, Part &part, bool is_union, bool may_list) const
	{
		all.count = is_union ? all.count + part.count : std::min(all.count, part.count);
		if (all.bitmap != nullptr || part.bitmap != nullptr || all.count > room || !may_list) {
			(is_union ? tbm_union : tbm_intersect)(as_bitmap(all), as_bitmap(part));
		} else {
			auto rows = pg::new_vector<pg::Row>();
			rows.resize(static_cast<uint32>(all.count) + 1);
			const pg::Row *end = is_union ? std::ranges::set_union(all.listed, part.listed, rows.begin()).out
										  : std::ranges::set_intersection(all.listed, part.listed, rows.begin()).out;
			rows.resize(end - rows.begin());
			release(all);
			all = {static_cast<double>(rows.size()), nullptr, rows, all.needs_recheck || part.needs_recheck};
		}
		release(part);
	}

	/* The work on so many rows that a further part spares. It is never 0, because the estimate may be wrong. */
	double worth_of(PlanState *plan, double rows) const
	{
		constexpr double kRowsPerRecheck = 12, kLeastRejected = 0.05;
		const BitmapSize size = search.bitmap.lists->size_of(plan, search.query.estimates.rows);
		return kRowsPerRecheck * rows * std::max(1 - size.members, kLeastRejected) +
			   kRowsPerLookup * std::min(rows, size.fetch_cost);
	}

	std::optional<Part> unite(std::span<PlanState *> plans, double most)
	{
		constexpr size_t kMostLists = 16; /* each is merged with all earlier ones */
		std::optional<Part> all = read(plans.front(), most);
		for (size_t i = 1; all && i < plans.size(); i++)
			if (std::optional<Part> part = read(plans[i], most - all->count))
				merge(*all, *part, true, plans.size() <= kMostLists);
			else
				release(*std::exchange(all, std::nullopt));
		return all;
	}

	/* It begins with the first part that fits the budget. Each other one must spare as much as it costs. */
	std::optional<Part> intersect(std::span<PlanState *> plans, double most)
	{
		std::optional<Part> all;
		const auto first =
			std::ranges::find_if(plans, [&](PlanState *plan) { return (all = read(plan, most)).has_value(); });
		double spent = all ? all->work() : 0;
		for (size_t i = 0; all && i < plans.size(); i++) {
			if (plans[i] == *first)
				continue;
			const double worth = worth_of(plans[i], all->count), budget = 2 * most - spent;
			std::optional<Part> part = read(plans[i], std::min(budget, worth));
			spent += part ? part->work() : 0;
			if (part)
				merge(*all, *part, false, true);
			has_left_out |= !part;
			lacked_budget |= !part && budget < worth;
		}
		return all;
	}

	/* Changed parameters are only handed down. A rescan of all parts would fetch lists that may not be needed. */
	std::optional<Part> read(PlanState *plan, double most)
	{
		check_stack_depth();
		if (IsA(plan, BitmapIndexScanState))
			return most > 0 ? read_or_resume(castNode(BitmapIndexScanState, plan), most) : std::nullopt;
		for (PlanState *part : parts_of_bitmap(plan))
			UpdateChangedParamSet(part, plan->chgParam);
		bms_free(std::exchange(plan->chgParam, nullptr));
		if (plan->instrument != nullptr)
			InstrStartNode(plan->instrument);
		const std::optional<Part> all =
			IsA(plan, BitmapOrState) ? unite(parts_of_bitmap(plan), most) : intersect(parts_of_bitmap(plan), most);
		if (plan->instrument != nullptr)
			InstrStopNode(plan->instrument, 0);
		return all;
	}

	void copy_into(pg::FilterRows &result, Part &part) const
	{
		if (part.bitmap == nullptr) {
			/* VACUUM may have let a new row take the place of one that the scan had met. */
			const std::span rows(part.listed.begin(), std::unique(part.listed.begin(), part.listed.end()));
			result.rows.append(rows);
			for (size_t i = 0; (has_left_out || part.needs_recheck) && i < rows.size(); i++)
				if (i == 0 || pg::block_of(rows[i]) != pg::block_of(rows[i - 1]))
					result.recheck.append(pg::row_at(pg::block_of(rows[i]), 0));
			return;
		}
		pg::for_each_bitmap_page(part.bitmap,
								 [&](BlockNumber block, const OffsetNumber *offsets, int count, bool recheck) {
									 CHECK_FOR_INTERRUPTS();
									 if (count < 0)
										 return result.lossy.append(pg::row_at(block, 0));
									 if (recheck || has_left_out)
										 result.recheck.append(pg::row_at(block, 0));
									 pg::Row rows[MaxHeapTuplesPerPage];
									 for (int i = 0; i < count; i++)
										 rows[i] = pg::row_at(block, offsets[i]);
									 result.rows.append(std::span(rows, count));
								 });
	}
};

/* Payload indexes are asked directly, unless a policy must come before the filter. */
bool read_plan(FilteredSearch &search, const FilterEstimates &table, double budget, PlanBitmap &bitmap)
{
	pg::FilterRows rows;
	bitmap.listed =
		search.plan.guarded ? pg::Listed::kUnable : pg::list_rows({bitmap.scan, bitmap.source, budget, rows});
	bitmap.has_whole_filter = bitmap.listed == pg::Listed::kByWholeFilter;
	if (bitmap.listed == pg::Listed::kTooCostly && !std::isinf(budget))
		return false;
	if (bitmap.listed < pg::Listed::kByPart) {
		BitmapReader reader = {search, table};
		/* As the executor runs its nodes: what a scan keeps for its next run must last. */
		MemoryContextSwitchTo(bitmap.source->state->es_query_cxt);
		std::optional<BitmapReader::Part> part = reader.read(bitmap.source, budget / TableCosts::kListedRow);
		MemoryContextSwitchTo(bitmap.context);
		if (!part)
			return false;
		reader.copy_into(rows, *part);
		BitmapReader::release(*part);
		bitmap.has_whole_filter = search.plan.rest == nullptr && !reader.has_left_out;
		if (reader.lacked_budget)
			bitmap.budget = budget;
	}
	rows.finish();
	uint64 pages = rows.lossy_pages;
	BlockNumber last = InvalidBlockNumber;
	rows.rows.for_each([&](pg::Row row) { pages += std::exchange(last, pg::block_of(row)) != pg::block_of(row); });
	bitmap.pages = static_cast<double>(pages);
	bitmap.has_whole_filter &= rows.lossy_pages == 0;
	bitmap.members = candidates::create<pg::FilterRows>(rows);
	return true;
}

} /* namespace */

bool make_bitmap(FilteredSearch &search, const FilterEstimates &table, double budget)
{
	PlanBitmap bitmap = search.bitmap;
	Assert(bitmap.plans != NIL);
	MemoryContext caller = MemoryContextSwitchTo(bitmap.context);
	bool is_made = false;
	for (int i = 0; i < list_length(bitmap.plans) && !is_made; i++) {
		if (bitmap.members == nullptr)
			MemoryContextReset(bitmap.context);
		bitmap.source = static_cast<PlanState *>(list_nth(bitmap.plans, i));
		bitmap.budget = i > 0 ? budget : HUGE_VAL;
		is_made = read_plan(search, table, budget, bitmap);
	}
	MemoryContextSwitchTo(caller);
	if (is_made)
		search.bitmap = bitmap;
	return is_made;
}

} /* namespace vecext::search */
