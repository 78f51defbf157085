/*
 * filtered_search.cpp: see filtered_search.h.
 */
#include <algorithm>
#include <cmath>
#include <utility>

#include "search/run/filtered_search.h"

extern "C" {
#include "pgstat.h"
#include "storage/predicate.h"
}

#include "search/run/exact_search.h"
#include "search/run/race.h"

namespace vecext::search {

int filter_strategy = kChooseStrategy;

namespace {

/* Where no order is asked for and the table was read, each page is read only once more. */
auto comes_later(const FilteredSearch &search)
{
	const bool by_page = !search.query.spec.ordered && is_exact(search.strategy);
	return [by_page](const FilteredRow &a, const FilteredRow &b) {
		return by_page ? pg::row_at(a.tid) > pg::row_at(b.tid) : is_farther(a, b);
	};
}

/* By an earlier strategy. */
bool was_returned(const ReturnedRows &returned, const ItemPointerData &tid)
{
	const uint64 *first = returned.keys.begin();
	return std::binary_search(first, first + returned.before, pg::row_at(tid));
}

bool next_of_batch(FilteredSearch &search, TupleTableSlot *slot)
{
	ArenaVector<FilteredRow> &rows = search.batch.rows;
	ReturnedRows &returned = search.returned;
	pg::HeapReader &reader = search.table->reader;
	while (!rows.empty()) {
		CHECK_FOR_INTERRUPTS();
		std::pop_heap(rows.begin(), rows.end(), comes_later(search));
		const FilteredRow row = rows.back();
		rows.pop_back();
		if ((search.query.drops_late_rows && row.distance < returned.last_distance) ||
			!(row.is_version ? reader.fetch_version(row.tid, slot) : reader.fetch(row.tid, slot)) ||
			was_returned(returned, slot->tts_tid))
			continue;
		returned.keys.push_back(pg::row_at(slot->tts_tid));
		returned.current = {row.distance, slot->tts_tid, row.rank, row.is_from_table, true};
		return true;
	}
	return false;
}

void end_table_scan(Batch &batch)
{
	if (batch.table_scan != nullptr)
		table_endscan(std::exchange(batch.table_scan, nullptr));
}

/* A scan gives rows as they come. In an order, that suits only those without a vector. */
bool scans_for_null_rows(const FilteredSearch &search)
{
	return search.batch.table_scan != nullptr && search.query.spec.ordered;
}

bool next_of_table(FilteredSearch &search, TupleTableSlot *slot)
{
	FilteredTable &table = *search.table;
	const bool only_null = scans_for_null_rows(search);
	while (search.batch.table_scan != nullptr &&
		   table_scan_getnextslot(search.batch.table_scan, ForwardScanDirection, slot)) {
		CHECK_FOR_INTERRUPTS();
		if ((only_null && !slot_attisnull(slot, table.column)) || !table.passes(search.plan.quals, slot) ||
			was_returned(search.returned, slot->tts_tid))
			continue;
		if (only_null)
			search.returned.keys.push_back(pg::row_at(slot->tts_tid));
		const candidates::Distance unmeasured = table.order.of_null();
		search.returned.current = {unmeasured.value, slot->tts_tid, unmeasured.rank, false, true};
		return true;
	}
	end_table_scan(search.batch);
	return false;
}

/* It computes no distance and reads no TOAST. It goes only as far as rows are asked for. */
void begin_scan_for_null_rows(FilteredSearch &search)
{
	begin_strategy(search, Strategy::kTable);
	note_strategy(search);
	search.batch.table_scan = table_beginscan(search.table->relation, search.table->snapshot, 0, nullptr);
	search.query.spec.unindexed &= ~candidates::kNullRows;
}

void search_from_nearest(FilteredSearch &search)
{
	Chooser &chooser = search.race->chooser;
	const WalkOffer offer = search.method->prepare();
	search.race->begin(offer);
	if (offer.needs_null_rows && !is_exact(chooser.strategy()))
		return begin_scan_for_null_rows(search);
	while (!is_exact(chooser.strategy()) && !search.plan.is_called_off()) {
		begin_strategy(search, chooser.strategy());
		const candidates::Stop stop = search.method->walk();
		search.batch.complete = stop == candidates::Stop::kComplete;
		if (stop == candidates::Stop::kIncomplete)
			chooser.give_up();
		else if (stop != candidates::Stop::kOverBudget)
			return;
		Assert(chooser.strategy() > search.strategy || search.plan.is_called_off());
	}
	if (search.plan.is_called_off())
		return;
	const bool reads_members = chooser.strategy() == Strategy::kExact && can_read_members(search);
	begin_strategy(search, reads_members ? Strategy::kExact : Strategy::kTable);
	note_strategy(search);
	if (!search.race->yields_before(chooser.measuring_cost()))
		search.method->measure();
}

void next_batch(FilteredSearch &search)
{
	MemoryContext caller = MemoryContextSwitchTo(search.query_context);
	if (search.race == nullptr) {
		pgstat_count_index_scan(search.plan.index);
		PredicateLockRelation(search.plan.index, search.table->snapshot);
		search.table->order = {search.query.spec.nulls_first, search.query.spec.nan_first};
		search.race = candidates::create<Race>(search);
	}
	if (!search.query.begun || !search.method->resume())
		search_from_nearest(search);
	search.method->finish_batch();
	MemoryContextSwitchTo(caller);
	search.query.begun |= !scans_for_null_rows(search);
	std::make_heap(search.batch.rows.begin(), search.batch.rows.end(), comes_later(search));
}

/* Takes a few settled rows, so that they wait for memory together. False if there is none. */
bool take_group(FilteredSearch &search, uint64 missing)
{
	constexpr uint64 kTogether = pg::HeapReader::kPrefetchRows;
	candidates::Candidate *group = search.group;
	ItemPointerData unread[kTogether];
	uint32 count = 0, unread_count = 0;
	for (; count < std::min(missing, kTogether) && search.rescorer.next(missing - count, &group[count]); count++)
		if (!group[count].has_passed)
			unread[unread_count++] = group[count].tid;
	if (unread_count > 0)
		search.table->prefetch_rows({unread, unread_count});
	for (const candidates::Candidate &row : std::span(group, count)) {
		const auto verdict = row.has_passed ? candidates::Verdict::kPasses : search.table->test(row.tid, false);
		search.rescorer.source()->report(row, verdict);
		search.rejected += verdict == candidates::Verdict::kRejected;
		if (verdict != candidates::Verdict::kPasses)
			continue;
		search.batch.rows.push_back({row.upper_bound().value, row.has_passed ? row.tid : search.table->probe->tts_tid,
									 row.rank, row.precision == candidates::Precision::kTable, !row.has_passed});
		search.found++;
	}
	return count > 0;
}

} /* namespace */

void forget_query(FilteredSearch &search)
{
	end_table_scan(search.batch);
	MemoryContextReset(search.query_context);
	search.query = {};
	search.race = nullptr;
	search.listed_scans = NIL;
	search.returned = {};
	search.returned.keys.init(pg::context_arena(search.query_context), 64);
	search.batch = {};
	search.batch.rows.init(pg::context_arena(search.query_context), 16);
}

void end_search(FilteredSearch &search)
{
	end_table_scan(search.batch);
	search.method->end();
	search.table->close();
}

bool next_filtered_row(FilteredSearch &search, TupleTableSlot *slot)
{
	while (!next_of_batch(search, slot) && !next_of_table(search, slot)) {
		if (search.batch.complete || passes_none(search.query) || search.plan.is_called_off())
			return false;
		next_batch(search);
	}
	return true;
}

void set_strategy(FilteredSearch &search, Strategy strategy)
{
	search.strategy = strategy;
	search.table->steer(strategy == Strategy::kSteered || strategy == Strategy::kAmong ? search.bitmap.members
																					   : nullptr);
}

void note_strategy(FilteredSearch &search)
{
	const bool scans_all = search.walks_exactly && !is_exact(search.strategy);
	search.strategies |= 1U << static_cast<int>(scans_all ? Strategy::kTable : search.strategy);
}

void begin_strategy(FilteredSearch &search, Strategy strategy)
{
	ReturnedRows &returned = search.returned;
	std::sort(returned.keys.begin(), returned.keys.end());
	returned.before = returned.keys.size();
	set_strategy(search, strategy);
	search.batch.rows.clear();
	search.batch.complete = false;
}

void begin_source(FilteredSearch &search, candidates::CandidateSource *source, candidates::LateRows late_rows)
{
	note_strategy(search);
	search.rescorer.begin(source, late_rows);
	search.batch.rows.clear();
	search.found = search.rejected = 0;
}

candidates::Stop take_rows(FilteredSearch &search, candidates::Demand demand, uint64 enough, candidates::Budget *budget)
{
	candidates::Rescorer &rescorer = search.rescorer;
	while (search.found < demand.k) {
		if (take_group(search, demand.k - search.found))
			continue;
		if (search.found >= enough)
			break;
		if (rescorer.stop() != candidates::Stop::kNone)
			return rescorer.stop();
		if (budget != nullptr && budget->is_spent({.found = static_cast<uint32>(search.found),
												   .progress = rescorer.source()->effort.progress}))
			return candidates::Stop::kOverBudget;
		demand.found = search.found;
		rescorer.resume(demand);
	}
	return candidates::Stop::kNone;
}

} /* namespace vecext::search */
