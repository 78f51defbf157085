/*
 * postings_method.cpp: Vector Search over an inverted index of sparse vectors or texts.
 *
 * Rows come from the postings (postings_rows.h), or from measuring all that match (exact_search.h).
 * Both give the order of a sort. So one strategy can take over from another at any row: it starts
 * from the nearest and skips those that were returned.
 */
#include <algorithm>

#include "search/run/exact_batch.h"
#include "search/run/exact_search.h"
#include "search/run/explain_lines.h"
#include "search/run/postings_choice.h"
#include "search/run/postings_rows.h"
#include "search/run/returned_rows.h"
#include "search/run/situation.h"
#include "search/run/table_probes.h"

extern "C" {
#include "pgstat.h"
#include "storage/predicate.h"
}

namespace vecext::search {

struct PostingsSearch {
	PostingsRows rows;
	inverted::StreamCounters earlier; /* of the queries before this one */
	Strategy strategy;

	ExactBatch exact;
};

namespace {

/* Rows to expect where no LIMIT tells. */
constexpr double kUsualRowsWanted = 100;
/* The strategy without a filter. All others come after it. */
constexpr Strategy kUnfiltered = Strategy::kGraph;

/* ---- the choice ---- */

PostingsOutlook postings_outlook(const FilteredSearch &search)
{
	const FilterEstimates &estimates = search.query.estimates;
	const PostingsRows &rows = search.postings->rows;
	const auto postings = static_cast<double>(rows.stream->postings());
	const double limit = estimates.read > 0 ? std::min(estimates.limit, estimates.read) : estimates.limit;
	PostingsOutlook outlook = {
		.rows = estimates.rows,
		.pages = search.plan.pages,
		.uncached = std::max(1 - NBuffers / search.plan.pages, 0.0),
		.postings = postings,
		.entries = estimates.nodes,
		.reach = rows.scope.only_common ? std::min(postings, estimates.nodes) : estimates.nodes,
		.wanted = (limit > 0 ? limit : kUsualRowsWanted) + search.returned.keys.size(),
		.matches = estimates.matches,
		.members = estimates.members,
		.bitmap_made = search.bitmap.members != nullptr,
		.operators = estimates.operators,
		.distance = rows.stream->measuring_cost(),
	};
	if (outlook.bitmap_made) {
		outlook.members = search.bitmap.members->count(outlook.rows / outlook.pages);
		outlook.matches = std::max(outlook.members * std::min(estimates.matches / estimates.members, 1.0), 1.0);
	}
	return outlook;
}

Strategy preferred_after(const FilteredSearch &search, Strategy last)
{
	const auto forced = static_cast<Strategy>(filter_strategy);
	if (forced > last && forced != Strategy::kAmong && (!needs_bitmap(forced) || search.bitmap.source != nullptr))
		return forced;
	return cheapest_after(postings_outlook(search), last);
}

/* Makes the bitmap if that promises to pay, and then chooses by its true size. */
Strategy choose_after(FilteredSearch *search, Strategy last)
{
	Strategy strategy = preferred_after(*search, last);
	if (needs_bitmap(strategy) && search->bitmap.members == nullptr) {
		fill_bitmap(search->bitmap);
		search->counters.members = postings_outlook(*search).members;
		strategy = preferred_after(*search, last);
	}
	if (strategy == Strategy::kExact && !can_read_members(search->plan.heap, *search->bitmap.members))
		return Strategy::kTable;
	return strategy;
}

/* ---- strategies ---- */

void steer_by_bitmap(const PlanBitmap &bitmap, postings::SearchOptions &options)
{
	bitmap.members->rows.prepare_lookups();
	options.context = bitmap.members;
	options.accept = [](void *members, postings::Row row) {
		return static_cast<const pg::FilterRows *>(members)->may_have(pg::row_at(row.block, row.offset));
	};
}

/* False if the stream cannot give the rows in their order. */
bool start_postings(FilteredSearch *search, Strategy strategy)
{
	PostingsRows &rows = search->postings->rows;
	if (!rows.stream->has_bounds())
		return false;
	const PostingsOutlook outlook = postings_outlook(*search);
	postings::SearchOptions options;
	options.max_distance = rows.scope.max_distance;
	if (strategy == Strategy::kSteered) {
		steer_by_bitmap(search->bitmap, options);
		options.accepted_share = outlook.member_share();
	}
	const double fetched = std::max(outlook.candidates() * options.accepted_share, outlook.wanted);
	options.wanted = static_cast<uint64>(std::min<double>(fetched, kMaxSought));
	rows.stream->start(options);
	rows.nearest.init(search->query_context);
	rows.group = fetched > 2 * kCandidatesTogether ? kCandidatesTogether : 1;
	rows.give_up_at =
		static_cast<int>(strategy) == filter_strategy
			? inverted::kInfinity
			: static_cast<double>(search->counters.rows_rejected) + tolerated_rejections(outlook, strategy);
	return !(rows.scope.needs_null_early && rows.stream->may_have_null()) &&
		   !(rows.scope.needs_nan_early && rows.stream->may_have_nan());
}

void start_strategy(FilteredSearch *search, Strategy strategy)
{
	MemoryContext caller = MemoryContextSwitchTo(search->query_context);
	sort_returned(search->returned);
	if (!is_exact(strategy) && !start_postings(search, strategy))
		strategy = choose_after(search, Strategy::kSteered);
	if (is_exact(strategy))
		measure_batch(search, strategy, search->postings->exact);
	search->postings->strategy = strategy;
	search->counters.strategies |= uint64{1} << static_cast<int>(strategy);
	search->counters.batches++;
	MemoryContextSwitchTo(caller);
}

void start_postings_query(FilteredSearch *search)
{
	PostingsRows &rows = search->postings->rows;
	ScanQuery &query = search->query;
	pgstat_count_index_scan(rows.index);
	PredicateLockRelation(rows.index, search->plan.snapshot);
	search->counters.searches++;
	MemoryContext caller = MemoryContextSwitchTo(search->query_context);
	rows.stream =
		inverted::CandidateStream::open(rows.index, search->plan.snapshot, {query.value, query.is_null},
										query.has_overlap ? &query.overlap.value : nullptr, search->plan.guarded);
	rows.scope = scope_of(query, *rows.stream);
	MemoryContextSwitchTo(caller);
	search->postings->exact.rows.init(pg::context_arena(search->query_context), 0);
	query.begun = true;
	start_strategy(search, search->plan.filter == nullptr ? kUnfiltered : choose_after(search, kUnfiltered));
}

/* ---- the method ---- */

bool next_postings_row(FilteredSearch *search, TupleTableSlot *slot)
{
	PostingsSearch &state = *search->postings;
	if (passes_none(search->query))
		return false;
	if (!search->query.begun)
		start_postings_query(search);
	for (FilteredRow row = {};;) {
		CHECK_FOR_INTERRUPTS();
		const bool measures_all = is_exact(state.strategy);
		const RowStep step = measures_all ? next_measured_row(state.exact, search->query, &row)
										  : next_posted_row(search, state.rows, &row);
		if (step == RowStep::kEnd)
			return false;
		if (step == RowStep::kGivenUp) {
			start_strategy(search, measures_all ? state.strategy
												: choose_after(search, std::max(state.strategy, Strategy::kLazy)));
		} else if (take_unless_returned(search, row, slot)) {
			return true;
		}
	}
}

void begin_postings(FilteredSearch *search, Relation index)
{
	search->postings = static_cast<PostingsSearch *>(palloc0(sizeof(PostingsSearch)));
	search->postings->rows.index = index;
	search->postings->rows.toast = pg::open_toast_values();
}

void end_postings(FilteredSearch *search)
{
	pg::close_toast_values(search->postings->rows.toast);
}

inverted::StreamCounters counters_of_streams(const PostingsSearch &state)
{
	if (state.rows.stream == nullptr)
		return state.earlier;
	const inverted::StreamCounters last = state.rows.stream->counters();
	return {state.earlier.postings + last.postings, state.earlier.pending_rows + last.pending_rows};
}

void forget_postings_query(FilteredSearch *search)
{
	search->postings->earlier = counters_of_streams(*search->postings);
	search->postings->rows.stream = nullptr;
}

const char *postings_strategy_name(Strategy strategy)
{
	switch (strategy) {
	case Strategy::kLazy:
		return "postings, filter evaluated on rows met";
	case Strategy::kSteered:
		return "postings, steered by bitmap";
	case Strategy::kExact:
		return "exact over bitmap";
	case Strategy::kTable:
		return "exact over table";
	default:
		return "postings";
	}
}

void explain_postings(FilteredSearch *search, ExplainState *es)
{
	explain_strategies(search->counters, postings_strategy_name, es);
	if (!search->plan.guarded) {
		const inverted::StreamCounters streams = counters_of_streams(*search->postings);
		explain_bitmap(search->counters, es);
		explain_count("Postings Read", streams.postings, es);
		explain_count("Distances Computed", search->counters.distances, es);
		explain_checked_rows(*search, es);
		explain_count("Pending Rows Scanned", streams.pending_rows, es);
	}
	explain_count("Searches", search->counters.batches, es);
}

} /* namespace */

const SearchMethod kPostingsMethod = {
	.begin = begin_postings,
	.end = end_postings,
	.forget_query = forget_postings_query,
	.next_row = next_postings_row,
	.distance = distance_of_current_row,
	.explain = explain_postings,
};

} /* namespace vecext::search */
