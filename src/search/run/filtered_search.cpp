/*
 * filtered_search.cpp: see filtered_search.h. Here are batches, and the order in which
 * their rows are returned.
 */
#include <algorithm>
#include <cmath>
#include <utility>

#include "search/run/filtered_search.h"

extern "C" {
#include "access/xact.h"
#include "pgstat.h"
#include "storage/predicate.h"
#include "utils/memutils.h"
}

#include "hnsw/search/cosine_query.h"
#include "search/run/bounded_search.h"
#include "search/run/exact_search.h"
#include "search/run/index_scan.h"
#include "search/run/returned_rows.h"
#include "search/run/row_check.h"
#include "search/run/situation.h"
#include "search/run/strategy_run.h"
#include "search/run/table_probes.h"
#include "search/run/unindexed_rows.h"
#include "pg/snapshot_age.h"

namespace vecext::search {

namespace {

/* ---- batches ---- */

/* The graph's distances are rounded otherwise than the operator's, and a query of zero norm has none. */
void choose_measure(ScanQuery &query, const Coverage &coverage, MemoryContext context)
{
	const bool exact_order =
		query.spec.all_rows || (coverage.odd_query == hnsw::kUnindexedZeroNorm && coverage.exact_only);
	if (query.begun || !query.spec.ordered || !exact_order)
		return;
	query.by_operator = static_cast<FmgrInfo *>(MemoryContextAlloc(context, sizeof(FmgrInfo)));
	fmgr_info_cxt(query.spec.function, query.by_operator, context);
}

/* The order of a batch's rows. Where none is asked for and the table was read, each page is read
 * only once more. */
auto comes_later(const ScanQuery &query, const Choice &choice)
{
	const bool by_page = !query.spec.ordered && is_exact(choice.strategy);
	return [by_page](const FilteredRow &a, const FilteredRow &b) {
		return by_page ? hnsw::row_key(a.row) > hnsw::row_key(b.row) : is_farther(a, b);
	};
}

/* False when another strategy must take over. */
bool run_strategy(FilteredSearch *search, const hnsw::MetaPage &meta, Attempt *attempt)
{
	const SearchPlan &plan = search->plan;
	const ScanQuery &query = search->query;
	Choice &choice = search->choice;
	Batch &batch = search->batch;
	begin_strategy(plan, search->bitmap, choice, batch);
	search->counters.strategies |= uint64{1} << static_cast<int>(choice.strategy);
	if (!is_exact(choice.strategy))
		return search_graph(plan, query, meta, choice, batch, search->counters, attempt);
	const pg::FilterRows *members = choice.strategy == Strategy::kExact ? search->bitmap.members : nullptr;
	if (members != nullptr && search_by_bounds(plan, query, meta, *members, choice.sought, batch, search->counters))
		return true;
	if (members == nullptr && search_whole_index(plan, query, meta, choice.sought, batch, search->counters))
		return true;
	leave_copy(batch);
	if (members == nullptr && !query.spec.ordered) {
		batch.table_scan = table_beginscan(plan.heap, plan.snapshot, 0, nullptr);
		batch.complete = true;
		return true;
	}
	hnsw::prepare_distances(plan.index->reader, plan.index->query, meta, query.value, query.is_null);
	choice.sought = rows_to_keep(choice.sought);
	batch.complete = search_exactly(plan, query, members, choice.sought, batch.rows, search->counters);
	return true;
}

void run_strategies(FilteredSearch *search, const hnsw::MetaPage &meta)
{
	Choice &choice = search->choice;
	Batch &batch = search->batch;
	const double page_rows = choice.estimates.rows / batch.situation.pages;
	TableProbes probes(search->plan, search->bitmap, batch, search->counters, page_rows);
	choice.members = probes.members();
	choice = choose_strategy(batch.situation, choice, probes);
	Attempt attempt;
	while (!run_strategy(search, meta, &attempt))
		choice = choose_again(batch.situation, choice, attempt, probes);
	std::make_heap(batch.rows.begin(), batch.rows.end(), comes_later(search->query, choice));
}

void begin_batch(FilteredSearch *search, const hnsw::MetaPage &meta, uint32 sought)
{
	ReturnedRows &returned = search->returned;
	sort_returned(returned);
	Batch &batch = search->batch;
	batch = {};
	batch.coverage = coverage_of(search->plan, search->query, meta);
	batch.way = expected_way(search->plan, search->query);
	batch.situation = situation_of(search->plan, search->query, batch, search->bitmap, returned);
	batch.rows.init(pg::context_arena(CurrentMemoryContext), 64);
	pg_prng_seed(&batch.sample.random, search->counters.searches); /* the same in every run */
	choose_measure(search->query, batch.coverage, search->query_context);
	search->choice = choose_effort(batch.situation, search->choice, sought);
	search->counters.ef = search->choice.ef;
}

/* Tells the copy's bookkeeping what the batch has read. `before` are the counters at its start. */
void count_batch(FilteredSearch *search, const hnsw::MetaPage &meta, const FilteredCounters &before)
{
	FilteredCounters &counters = search->counters;
	counters.batches++;
	counters.ways |= 1u << static_cast<int>(search->batch.way);
	const uint64 records = Max(counters.nodes_visited - before.nodes_visited, counters.distances - before.distances);
	hnsw::count_search(search->plan.index->reader.index, meta, search->batch.way, records,
					   counters.pending_rows - before.pending_rows);
}

void search_batch(FilteredSearch *search, uint32 sought)
{
	const SearchPlan &plan = search->plan;
	hnsw::IndexReader &reader = plan.index->reader;
	hnsw::reset_search(plan.index);
	reader.ignore_killed = !TransactionStartedDuringRecovery();
	MemoryContext caller = MemoryContextSwitchTo(reader.context);
	const hnsw::MetaPage meta = hnsw::read_meta(reader.index);
	hnsw::hold_handle(reader, meta);
	const FilteredCounters before = search->counters;
	begin_batch(search, meta, sought);
	Batch &batch = search->batch;
	batch.complete = passes_none(search->query);
	if (!batch.complete)
		run_strategies(search, meta);
	pg::check_snapshot_age(reader.index, hnsw::kMetaBlock, plan.snapshot);
	batch.left = batch.complete ? batch.rows.size() : search->choice.sought;
	count_batch(search, meta, before);
	ExecClearTuple(plan.probe);
	plan.reader->unpin();
	MemoryContextSwitchTo(caller);
}

uint32 sought_at_first(const ScanQuery &query)
{
	const double unknown = query.spec.ranged ? kMaxSought : hnsw::hnsw_ef_search;
	double limit = query.estimates.limit > 0 ? query.estimates.limit : unknown;
	if (reads_on_demand(query))
		limit = std::min(limit, std::max<double>(query.estimates.read, hnsw::hnsw_ef_search));
	return static_cast<uint32>(std::clamp<double>(limit, 1, kMaxSought));
}

void first_batch(FilteredSearch *search)
{
	Relation index = search->plan.index->reader.index;
	search->query.probing = hnsw::scan_wants(index);
	search->choice = {.estimates = search->query.estimates};
	pgstat_count_index_scan(index);
	PredicateLockRelation(index, search->plan.snapshot);
	search->counters.searches++;
	search_batch(search, sought_at_first(search->query));
}

void next_batch(FilteredSearch *search)
{
	/* A smaller search would cost little less, and miss more. */
	constexpr uint32 kGrowth = 4, kLeast = 100;
	search_batch(search, std::clamp(search->choice.sought, kLeast / kGrowth, kMaxSought / kGrowth) * kGrowth);
}

/* ---- rows returned ---- */

bool is_too_near(const FilteredRow &row, const ReturnedRows &returned)
{
	if (row.rank == DistanceRank::kNotANumberFirst)
		return std::isfinite(returned.last_distance);
	return row.rank == DistanceRank::kNumber && row.distance < returned.last_distance;
}

/* The next row of the batch. A row that a later batch finds nearer than what was
 * returned already comes too late for the order, if there is one. */
bool next_of_batch(const SearchPlan &plan, const ScanQuery &query, const Choice &choice, Batch &batch,
				   ReturnedRows &returned, TupleTableSlot *slot)
{
	const bool strict = keeps_strict_order(query);
	while (batch.left > 0 && !batch.rows.empty()) {
		CHECK_FOR_INTERRUPTS();
		std::pop_heap(batch.rows.begin(), batch.rows.end(), comes_later(query, choice));
		const FilteredRow row = batch.rows.back();
		batch.rows.pop_back();
		batch.left--;
		if ((strict && is_too_near(row, returned)) || !plan.reader->fetch_version(hnsw::tid_of(row.row), slot) ||
			was_returned(returned, slot->tts_tid))
			continue;
		note_returned(returned, slot, row.rank, row.distance);
		returned.current.is_from_table = row.is_from_table;
		return true;
	}
	return false;
}

/* The next row of a search that goes on. */
bool next_of_stream(const SearchPlan &plan, Batch &batch, ReturnedRows &returned, TupleTableSlot *slot)
{
	hnsw::IndexSearch *index = plan.index;
	MemoryContext caller = MemoryContextSwitchTo(index->reader.context);
	const hnsw::FoundRow *found;
	do {
		CHECK_FOR_INTERRUPTS();
		if (batch.announced == 0)
			batch.announced = announce_found(plan);
		found = hnsw::next_found(index);
		batch.announced -= batch.announced > 0;
	} while (found != nullptr && !fetch_found(plan, *found, slot));
	MemoryContextSwitchTo(caller);
	if (found == nullptr)
		return false;
	index->progress.last_distance = found->distance;
	note_returned(returned, slot, DistanceRank::kNumber, found->distance);
	returned.current.is_from_table = found->is_from_table;
	return true;
}

/* Without an order, no row needs measuring or keeping, and EXISTS can end the scan early. */
bool next_of_table(FilteredSearch *search, TupleTableSlot *slot)
{
	while (table_scan_getnextslot(search->batch.table_scan, ForwardScanDirection, slot)) {
		CHECK_FOR_INTERRUPTS();
		if (passes(search->plan, search->counters, search->plan.quals, slot) &&
			!was_returned(search->returned, slot->tts_tid)) {
			search->returned.current = {0, hnsw::row_of(slot->tts_tid), DistanceRank::kNull}; /* not measured */
			return true;
		}
	}
	end_table_scan(search);
	return false;
}

void end_stream(FilteredSearch *search)
{
	if (search->batch.streams)
		search->plan.reader->unpin();
	count_stream(search);
	search->batch.streams = false;
}

} /* namespace */

void count_stream(FilteredSearch *search)
{
	if (search->batch.streams)
		count_scan(search->plan, search->counters);
}

void end_table_scan(FilteredSearch *search)
{
	if (search->batch.table_scan != nullptr)
		table_endscan(std::exchange(search->batch.table_scan, nullptr));
}

void restart_search(FilteredSearch *search)
{
	end_table_scan(search);
	end_stream(search);
	hnsw::reset_search(search->plan.index);
}

bool next_filtered_row(FilteredSearch *search, TupleTableSlot *slot)
{
	if (!search->query.begun) {
		first_batch(search);
		search->query.begun = true;
	}
	if (search->batch.streams) {
		if (next_of_stream(search->plan, search->batch, search->returned, slot))
			return true;
		end_stream(search);
	}
	while (!next_of_batch(search->plan, search->query, search->choice, search->batch, search->returned, slot)) {
		if (search->batch.complete)
			return search->batch.table_scan != nullptr && next_of_table(search, slot);
		next_batch(search);
	}
	return true;
}

/* Where rows are found by codes, those after the ones sought have estimates. */
bool distance_of_returned(const SearchPlan &plan, const ScanQuery &query, const ReturnedRows &returned,
						  double *distance)
{
	if (query.by_operator != nullptr) {
		*distance = returned.current.distance;
		return returned.current.rank == DistanceRank::kNumber;
	}
	const hnsw::IndexHandle *handle = plan.index->reader.handle;
	const bool is_exact = returned.current.is_from_table || plan.index->query.rescore == hnsw::RescoreFrom::kNothing;
	if (!measures_like_operator(plan) || !is_exact || query.is_null || returned.current.rank != DistanceRank::kNumber ||
		!std::isfinite(returned.current.distance))
		return false;
	const double measured = returned.current.distance;
	if (plan.by_cosine) {
		*distance = 1 + measured;
		return plan.index->query.by_operator.decides() &&
			   (returned.current.is_from_table || hnsw::recall_cosine_distance(plan.index->query, measured, distance));
	}
	*distance = handle->metric() == Metric::kL2 ? std::sqrt(measured) : measured;
	return true;
}

const char *strategy_name(Strategy strategy)
{
	switch (strategy) {
	case Strategy::kGraph:
		return "graph";
	case Strategy::kLazy:
		return "graph, filter evaluated on rows met";
	case Strategy::kSteered:
		return "graph, steered by bitmap";
	case Strategy::kAmong:
		return "graph, among matching rows";
	case Strategy::kExact:
		return "exact over bitmap";
	case Strategy::kTable:
		return "exact over table";
	}
	pg_unreachable();
}

} /* namespace vecext::search */
