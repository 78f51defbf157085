/*
 * strategy_run.cpp: see strategy_run.h.
 *
 * Where enough of the nearest rows are expected to pass, a graph scan finds them. It meets nodes in a better order than
 * a walk that knows of the filter. Such a walk takes over where they did not pass.
 */
#include <algorithm>
#include <cmath>

#include "search/run/strategy_run.h"

#include "search/run/exact_search.h"
#include "search/run/filtered_search.h"
#include "search/run/situation.h"
#include "search/run/unindexed_rows.h"

namespace vecext::search {

namespace {

using candidates::LateRows;
using candidates::Stop;

/* Nodes that a scan looks at under a filter at least, and the most that it is begun for. */
constexpr double kScanEf = 100, kMostScanEf = 1000;

/* Gives up where far fewer of the nodes met match than expected: the matches must lie elsewhere, or there are not as
 * many. What is within a range lies near the query. A walk also has a limit on its cost. */
class GraphBudget final : public candidates::Budget {
public:
	GraphBudget(const FilteredSearch &search, const GraphState &graph, double limit = HUGE_VAL)
		: stats_(search.stats), graph_(graph), limit_(limit), checked_before_(search.stats.rows_checked),
		  expects_matches_(graph.situation.filtered && !graph.situation.ranged && !is_forced(graph.situation) &&
						   graph.choice.strategy != Strategy::kAmong)
	{
	}

	bool is_spent(const candidates::Effort &effort) const override
	{
		const SearchCosts &costs = graph_.situation.costs;
		const auto met = static_cast<double>(effort.met);
		const auto checked = static_cast<double>(stats_.rows_checked - checked_before_);
		return met * costs.record + checked * costs.fetch >= limit_ ||
			   (expects_matches_ && effort.found < graph_.choice.wanted &&
				are_far_fewer(effort.found, (met - static_cast<double>(effort.dead)) * graph_.expected_share));
	}

private:
	const candidates::SearchStats &stats_;
	const GraphState &graph_;
	double limit_;
	uint64 checked_before_;
	bool expects_matches_;
};

/* The first batch of a source. That of a later search is compared with rows that were returned already. */
Stop take_first_rows(FilteredSearch &search, const GraphState &graph, candidates::CandidateSource *source,
					 const candidates::Budget *budget = nullptr)
{
	begin_source(search, source, search.query.begun ? LateRows::kKeepExact : LateRows::kKeepSortable);
	return take_rows(search, {.k = graph.choice.sought}, graph.choice.sought, budget);
}

/* ---- through the graph ---- */

/* Under a filter: wider than the nodes that are likely to be looked at until enough rows pass. */
double scan_ef(const GraphState &graph)
{
	constexpr double kMargin = 2;
	const double least = graph.situation.least_ef;
	if (!graph.situation.filtered)
		return std::max(least, std::min<double>(graph.choice.sought, kMostScanEf));
	return std::max({least, kScanEf, graph.choice.wanted / graph.expected_share * kMargin});
}

/* A later search follows a scan that has come to its end. */
bool begins_with_scan(const GraphState &graph)
{
	const Choice &choice = graph.choice;
	if (graph.situation.rows_returned)
		return false;
	if (choice.strategy == Strategy::kGraph)
		return choice.sought <= scan_ef(graph);
	if (walks_in_copy(graph.situation.costs, choice.wanted, graph.expected_share))
		return choice.strategy != Strategy::kAmong;
	return choice.strategy == Strategy::kLazy && !graph.situation.ranged && scan_ef(graph) <= kMostScanEf;
}

void describe_filter(const GraphState &graph, hnsw::ScanRequest &request)
{
	/* Without a bitmap the share is a guess. Further rounds cost little, but each row of a long one is tested. */
	constexpr double kMostGuessedPerSought = 10;
	const Choice &choice = graph.choice;
	const bool is_steered = choice.strategy == Strategy::kSteered;
	double rank = std::min(choice.sought / graph.expected_share, kMostReachInCopy);
	if (!is_steered)
		rank = std::min(rank, kMostGuessedPerSought * choice.sought);
	if (graph.situation.range_ends_walk)
		rank = std::min(rank, choice.estimates.reach);
	request.filter = is_steered ? hnsw::ScanFilter::kByBitmap : hnsw::ScanFilter::kOnRows;
	request.expected_rank = static_cast<uint32>(rank);
	request.trusted_rank = uint64{request.ef} * choice.sought / choice.wanted;
	request.range = graph.coverage.range;
}

Stop scan_graph(FilteredSearch &search, GraphState &graph, candidates::Effort *effort)
{
	graph.ef = static_cast<uint32>(scan_ef(graph));
	graph.resumption = Resumption::kWalkOn;
	hnsw::ScanRequest request = {{graph.ef, hnsw::IterativeScan::kOff, false}, graph.choice.sought};
	if (graph.situation.filtered)
		describe_filter(graph, request);
	const GraphBudget budget(search, graph);
	const Stop stop = take_first_rows(search, graph, hnsw::open_graph_scan(graph.index, request), &budget);
	*effort = effort_of_source(search);
	return stop;
}

void begin_iterative_scan(FilteredSearch &search, GraphState &graph)
{
	const auto iteration = static_cast<hnsw::IterativeScan>(hnsw::hnsw_iterative_scan);
	graph.ef = static_cast<uint32>(scan_ef(graph));
	graph.resumption = Resumption::kRowByRow;
	begin_source(search, hnsw::open_graph_scan(graph.index, {{graph.ef, iteration, false}}),
				 iteration == hnsw::IterativeScan::kRelaxed ? LateRows::kKeep : LateRows::kDrop);
	take_one_row(search, nullptr);
}

Stop walk_graph(FilteredSearch &search, GraphState &graph, Probes &probes, candidates::Effort *effort)
{
	const Choice &choice = graph.choice;
	hnsw::WalkRequest request = {
		.k = choice.sought,
		.candidate_count = choice.wanted,
		.ef = choice.ef,
		.is_filtered = graph.situation.filtered,
		.over = hnsw::WalkOver::kAllNodes,
		.ef_of_matches = 0,
		.range = graph.coverage.range,
		.by_operator = search.query.by_operator,
	};
	if (choice.strategy == Strategy::kAmong) {
		probes.draw(kMostDraws, 0);
		request.over =
			matches_are_dense(graph.expected_share) ? hnsw::WalkOver::kDenseMatches : hnsw::WalkOver::kSparseMatches;
		request.ef_of_matches = static_cast<uint32>(effort_among(choice.wanted, choice.ef, graph.expected_share));
	}
	graph.situation.costs.copy_step = 0; /* this walk and its retries cost what pages do */
	graph.resumption = Resumption::kDrain;
	const GraphBudget budget(search, graph, effort_limit(graph.situation, choice));
	const Stop stop = take_first_rows(search, graph, hnsw::open_filtered_walk(graph.index, request, budget));
	graph.ef = request.ef;
	*effort = search.rescorer.source()->effort;
	return stop;
}

/* Rows too long for the index are the farthest, and no source of the graph comes to them. */
bool search_graph(FilteredSearch &search, GraphState &graph, Probes &probes, Attempt *attempt)
{
	const Strategy strategy = graph.choice.strategy;
	const bool steers = strategy == Strategy::kSteered || strategy == Strategy::kAmong;
	const bool may_meet_huge_rows = graph.coverage.huge_rows && std::isinf(graph.coverage.range);
	search.table->set_filter(search.plan.filter, nullptr, steers ? search.bitmap.members : nullptr);
	if (!search.query.begun && strategy == Strategy::kGraph && reads_on_demand(search.query) && !may_meet_huge_rows) {
		begin_iterative_scan(search, graph);
		return true;
	}
	candidates::Effort effort = {};
	Stop stop = begins_with_scan(graph) ? scan_graph(search, graph, &effort) : Stop::kIncomplete;
	if (stop == Stop::kIncomplete)
		stop = walk_graph(search, graph, probes, &effort);
	*attempt = {.ended = stop != Stop::kOverBudget,
				.found = effort.found,
				.met = effort.met - effort.dead,
				.within = effort.within};
	search.batch.complete = stop == Stop::kComplete && !graph.coverage.nan_rows;
	if (stop != Stop::kNone)
		return search.batch.complete;
	if (may_meet_huge_rows)
		graph.resumption = Resumption::kNone;
	return !may_meet_huge_rows || !huge_rows_matter(graph, search.batch);
}

/* ---- exact strategies ---- */

/* A source that finds the nearest rows of the bitmap or of the table by the index's bounds, or null. */
candidates::CandidateSource *open_exact_source(FilteredSearch &search, const GraphState &graph)
{
	const SearchSpec &spec = search.query.spec;
	const Coverage &coverage = graph.coverage;
	/* Their bounds would hide zero vectors, whose NaN is above all numbers. */
	const bool needs_zero_vectors = search.plan.by_cosine && coverage.exact_only && (spec.nan_first || spec.scale < 0);
	if (graph.facts.odd_query != 0 || search.query.by_operator != nullptr || needs_zero_vectors)
		return nullptr;
	if (graph.choice.strategy == Strategy::kExact) {
		const pg::FilterRows &members = *search.bitmap.members;
		if (members.lossy_pages > 0 || has_few_matches(search.query, members.exact_rows, graph.choice.sought))
			return nullptr;
		search.table->set_filter(search.plan.rest, search.plan.quals, nullptr);
		return hnsw::open_listed_rows(graph.index, members, coverage.range,
									  coverage.exact_only || is_forced(graph.situation));
	}
	if (!graph.settings.everything || !spec.ordered || coverage.huge_rows ||
		(graph.facts.unindexed & spec.unindexed) != 0)
		return nullptr;
	search.table->set_filter(search.plan.filter, nullptr, nullptr);
	return hnsw::open_all_nodes(graph.index, graph.choice.sought, coverage.range);
}

void search_all(FilteredSearch &search, GraphState &graph)
{
	graph.resumption = Resumption::kDrain;
	if (candidates::CandidateSource *source = open_exact_source(search, graph)) {
		const Stop stop = take_first_rows(search, graph, source);
		search.batch.complete = stop == Stop::kComplete;
		if (stop != Stop::kIncomplete)
			return;
	}
	graph.resumption = Resumption::kNone;
	hnsw::prepare_table_search(graph.index);
	graph.choice.sought = search_exactly(search, graph.choice.sought, graph.index);
}

} /* namespace */

bool run_strategy(FilteredSearch &search, GraphState &graph, Probes &probes, Attempt *attempt)
{
	Choice &choice = graph.choice;
	if (choice.strategy == Strategy::kExact && !can_read_members(search))
		choice.strategy = Strategy::kTable;
	graph.expected_share = share_of_matches(outlook_of_walk(graph.situation, choice));
	begin_strategy(search, choice.strategy);
	if (!is_exact(choice.strategy))
		return search_graph(search, graph, probes, attempt);
	search_all(search, graph);
	return true;
}

/* Batches grow by half. More would walk and rescore for rows that a join never reads. */
bool resume_strategy(FilteredSearch &search, GraphState &graph)
{
	constexpr uint64 kLeastMore = 4;
	if (graph.resumption == Resumption::kNone)
		return false;
	const uint64 more = graph.resumption == Resumption::kRowByRow ? 1 : std::max(search.found / 2, kLeastMore);
	const candidates::Demand demand = {.k = search.found + more, .look_ahead = look_ahead(search.query)};
	graph.situation.look_ahead = demand.look_ahead;
	graph.choice.sought = std::clamp<uint64>(search.found, graph.choice.sought, kMaxSought);
	if (graph.resumption == Resumption::kWalkOn && !resuming_pays(graph.situation, graph.choice, demand.k))
		return false;
	const GraphBudget budget(search, graph);
	const Stop stop = take_rows(search, demand, search.found + 1, &budget);
	search.batch.complete = stop == Stop::kComplete && (is_exact(search.strategy) || !graph.coverage.nan_rows);
	return stop == Stop::kNone || search.batch.complete;
}

} /* namespace vecext::search */
