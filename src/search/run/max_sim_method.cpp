/*
 * max_sim_method.cpp: Vector Search over an inverted index of multivectors.
 *
 * Testing a row costs much less than comparing its codes. So the filter is applied before the
 * candidates are counted, and recall does not fall with the share of rows that pass. A bitmap only
 * saves time. Where very few rows pass, all of them are measured.
 */
#include <algorithm>
#include <new>

#include "inverted/search/max_sim_search.h"
#include "pg/storage/toast.h"
#include "search/run/exact_batch.h"
#include "search/run/exact_search.h"
#include "search/run/explain_lines.h"
#include "search/run/returned_rows.h"
#include "search/run/row_check.h"
#include "search/run/situation.h"
#include "search/run/table_probes.h"

extern "C" {
#include "pgstat.h"
#include "storage/predicate.h"
}

namespace vecext::search {

struct MaxSimState final : inverted::MaxSimTable {
	FilteredSearch *search = nullptr;
	Relation index = nullptr;
	pg::ToastValues *toast = nullptr;
	inverted::MaxSimCounters counters = {};

	/* Of one query, in its context. */
	Strategy strategy = Strategy::kGraph;
	inverted::MaxSimSearch *rows = nullptr; /* null under an exact strategy */
	ExactBatch exact = {};

	bool may_pass(postings::Row row) override
	{
		return strategy != Strategy::kSteered || search->bitmap.members->may_have(pg::row_at(row.block, row.offset));
	}

	bool passes(postings::Row row, bool *all_dead) override
	{
		const SearchPlan &plan = search->plan;
		/* A bound on the distance from another query is a filter like any other. */
		ExprState *filter = plan.on_result != nullptr && !search->query.spec.ranged ? plan.quals : plan.filter;
		return fetch_row(plan, id_of(row), plan.probe, all_dead) &&
			   vecext::search::passes(plan, search->counters, filter, plan.probe);
	}

	NullableDatum fetch(postings::Row row, ItemPointerData *tid) override
	{
		const SearchPlan &plan = search->plan;
		if (!fetch_row(plan, id_of(row), plan.probe))
			elog(ERROR, "a visible row of \"%s\" could not be read again", RelationGetRelationName(plan.heap));
		*tid = plan.probe->tts_tid;
		ResetExprContext(plan.filter_context);
		MemoryContext caller = MemoryContextSwitchTo(plan.filter_context->ecxt_per_tuple_memory);
		NullableDatum value = value_of_row(plan, plan.probe);
		if (!value.isnull)
			value.value = pg::detoasted(toast, value.value);
		MemoryContextSwitchTo(caller);
		return value;
	}

	static hnsw::RowId id_of(postings::Row row) { return hnsw::row_of(inverted::tid_of(row)); }
};

namespace {

/* ---- the choice ---- */

double max_sim_rows_wanted(const FilterEstimates &estimates)
{
	return std::min<double>(estimates.limit, kMaxSought);
}

double members_of_bitmap(FilteredSearch *search)
{
	if (search->bitmap.members == nullptr)
		fill_bitmap(search->bitmap);
	search->counters.members = search->bitmap.members->count(search->query.estimates.rows / search->plan.pages);
	return search->counters.members;
}

/* A bitmap saves scoring the other rows, and testing those among them that score well. The constants
 * are nanoseconds for each row. */
bool bitmap_pays(const FilterEstimates &estimates)
{
	constexpr double kMember = 200, kSet = 70, kTest = 600;
	const double members = std::clamp(estimates.members, 1.0, estimates.nodes);
	const double candidates = inverted::candidates_for(max_sim_rows_wanted(estimates));
	const double rejected = std::min(candidates / members, 1.0) * (estimates.nodes - members);
	return members * kMember < (estimates.nodes - members) * kSet + rejected * kTest;
}

/* The index measures a few more rows than are wanted, and it asks the bitmap about each of its own. */
bool are_few_members(const FilterEstimates &estimates, double members)
{
	constexpr double kLookupsPerDistance = 3000;
	return members <= 2 * max_sim_rows_wanted(estimates) + estimates.nodes / kLookupsPerDistance;
}

Strategy choose_max_sim_strategy(FilteredSearch *search)
{
	const ScanQuery &query = search->query;
	const auto forced = static_cast<Strategy>(filter_strategy);
	const bool measures_all = query.spec.all_rows || query.estimates.limit <= 0 || is_exact(forced);
	if (search->bitmap.source == nullptr || forced == Strategy::kTable) {
		if (measures_all)
			return Strategy::kTable;
		return search->plan.filter != nullptr ? Strategy::kLazy : Strategy::kGraph;
	}
	if (!measures_all && forced != Strategy::kSteered && (forced == Strategy::kLazy || !bitmap_pays(query.estimates)))
		return Strategy::kLazy;
	const double members = members_of_bitmap(search);
	if (!measures_all && (forced == Strategy::kSteered || !are_few_members(query.estimates, members)))
		return Strategy::kSteered;
	return can_read_members(search->plan.heap, *search->bitmap.members) ? Strategy::kExact : Strategy::kTable;
}

/* ---- rows ---- */

void open_max_sim_rows(FilteredSearch *search)
{
	MaxSimState &state = *search->max_sim;
	const ScanQuery &query = search->query;
	const double wanted = max_sim_rows_wanted(query.estimates);
	const bool is_steered = state.strategy == Strategy::kSteered;
	if (is_steered)
		search->bitmap.members->rows.prepare_lookups();
	const inverted::MaxSimOptions options = {
		.wanted = static_cast<uint64>(std::ceil(wanted)),
		.nulls_first = (query.spec.unindexed & hnsw::kUnindexedNull) != 0,
		.nan_first = query.spec.nan_first,
		.few_pass = is_steered && search->counters.members <= inverted::candidates_for(wanted),
	};
	state.rows = new (palloc(sizeof(inverted::MaxSimSearch))) inverted::MaxSimSearch(
		state.index, search->plan.snapshot, {query.value, query.is_null}, options, state, state.counters);
}

void measure_all_rows(FilteredSearch *search)
{
	MemoryContext caller = MemoryContextSwitchTo(search->query_context);
	sort_returned(search->returned);
	measure_batch(search, search->max_sim->strategy, search->max_sim->exact);
	search->counters.batches++;
	MemoryContextSwitchTo(caller);
}

void start_max_sim_query(FilteredSearch *search)
{
	MaxSimState &state = *search->max_sim;
	pgstat_count_index_scan(state.index);
	PredicateLockRelation(state.index, search->plan.snapshot);
	search->counters.searches++;
	search->query.begun = true;
	MemoryContext caller = MemoryContextSwitchTo(search->query_context);
	state.strategy = choose_max_sim_strategy(search);
	search->counters.strategies |= uint64{1} << static_cast<int>(state.strategy);
	state.exact = {};
	state.exact.rows.init(pg::context_arena(search->query_context), 0);
	if (!is_exact(state.strategy))
		open_max_sim_rows(search);
	MemoryContextSwitchTo(caller);
}

bool next_exact_row(FilteredSearch *search, TupleTableSlot *slot)
{
	for (FilteredRow row = {};;) {
		CHECK_FOR_INTERRUPTS();
		const RowStep step = next_measured_row(search->max_sim->exact, search->query, &row);
		if (step == RowStep::kEnd)
			return false;
		if (step == RowStep::kGivenUp)
			measure_all_rows(search);
		else if (take_unless_returned(search, row, slot))
			return true;
	}
}

/* The filter on candidates lacks the bound on the distance. After a number fails it, so do all that follow. */
bool next_estimated_row(FilteredSearch *search, TupleTableSlot *slot)
{
	const ScanQuery &query = search->query;
	for (inverted::MaxSimRow found = {}; search->max_sim->rows->next(&found);) {
		CHECK_FOR_INTERRUPTS();
		const auto rank = static_cast<DistanceRank>(found.rank);
		const FilteredRow row = {found.distance, hnsw::row_of(found.tid), rank};
		const bool is_late = found < inverted::MaxSimRow{0, search->returned.last_distance, {}, {}} &&
							 search->returned.last_distance > -inverted::kInfinity;
		if ((is_late && !query.spec.sorted_above) || !take_unless_returned(search, row, slot))
			continue;
		if (!query.spec.ranged || passes(search->plan, search->counters, search->plan.on_result, slot))
			return true;
		if (rank >= DistanceRank::kNumber)
			break;
	}
	return false;
}

/* ---- the method ---- */

bool next_max_sim_row(FilteredSearch *search, TupleTableSlot *slot)
{
	if (passes_none(search->query))
		return false;
	if (!search->query.begun)
		start_max_sim_query(search);
	return search->max_sim->rows != nullptr ? next_estimated_row(search, slot) : next_exact_row(search, slot);
}

void begin_max_sim(FilteredSearch *search, Relation index)
{
	search->max_sim = new (palloc(sizeof(MaxSimState))) MaxSimState;
	search->max_sim->search = search;
	search->max_sim->index = index;
	search->max_sim->toast = pg::open_toast_values();
}

void end_max_sim(FilteredSearch *search)
{
	pg::close_toast_values(search->max_sim->toast);
}

void forget_max_sim_query(FilteredSearch *search)
{
	search->max_sim->rows = nullptr;
}

const char *max_sim_strategy_name(Strategy strategy)
{
	switch (strategy) {
	case Strategy::kLazy:
		return "codes, filter evaluated on rows met";
	case Strategy::kSteered:
		return "codes, steered by bitmap";
	case Strategy::kExact:
		return "exact over bitmap";
	case Strategy::kTable:
		return "exact over table";
	default:
		return "codes";
	}
}

void explain_max_sim(FilteredSearch *search, ExplainState *es)
{
	const inverted::MaxSimCounters &counters = search->max_sim->counters;
	explain_strategies(search->counters, max_sim_strategy_name, es);
	if (!search->plan.guarded) {
		explain_bitmap(search->counters, es);
		explain_count("Ranked by Centroids", counters.sets, es);
		explain_count("Compared by Codes", counters.codes, es);
		explain_count("Distances Computed", counters.distances + search->counters.distances, es);
		explain_checked_rows(*search, es);
		explain_count("Pending Rows Scanned", counters.pending_rows, es);
	}
	explain_count("Searches", counters.batches + search->counters.batches, es);
}

} /* namespace */

const SearchMethod kMaxSimMethod = {
	.begin = begin_max_sim,
	.end = end_max_sim,
	.forget_query = forget_max_sim_query,
	.next_row = next_max_sim_row,
	.distance = distance_of_current_row,
	.explain = explain_max_sim,
};

} /* namespace vecext::search */
