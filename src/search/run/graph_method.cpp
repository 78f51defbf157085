/*
 * graph_method.cpp: Vector Search over an hnsw index. It chooses a strategy (strategy_choice.h), runs it
 * (strategy_run.h), and chooses again with what a failed one has learned.
 */
#include <algorithm>
#include <cmath>

#include "search/run/exact_search.h"
#include "search/run/explain_lines.h"
#include "search/run/filtered_search.h"
#include "search/run/situation.h"
#include "search/run/strategy_run.h"
#include "search/run/table_probes.h"
#include "search/run/unindexed_rows.h"

extern "C" {
#include "storage/predicate.h"
}

namespace vecext::search {

namespace {

uint32 sought_at_first(const ScanQuery &query)
{
	const double unknown = query.spec.ranged ? kMaxSought : hnsw::hnsw_ef_search;
	double limit = query.estimates.limit > 0 ? query.estimates.limit : unknown;
	if (reads_on_demand(query))
		limit = std::min(limit, std::max<double>(query.estimates.read, hnsw::hnsw_ef_search));
	return static_cast<uint32>(std::clamp<double>(limit, 1, kMaxSought));
}

class GraphMethod final : public SearchMethod {
public:
	explicit GraphMethod(FilteredSearch &search) : search_(search)
	{
		if (!IsMVCCSnapshot(search.table->snapshot))
			elog(ERROR, "non-MVCC snapshots are not supported with hnsw");
		graph_.index = hnsw::create_search(search.plan.index, search.table, &search.stats);
	}

	void end() override { hnsw::destroy_search(graph_.index); }

	void next_batch() override
	{
		/* All earlier searches together cost at most a third of the last. */
		constexpr uint32 kGrowth = 4;
		ScanQuery &query = search_.query;
		MemoryContextSwitchTo(hnsw::query_context(graph_.index));
		if (!query.begun) {
			query.drops_late_rows = keeps_strict_order(query);
			graph_.choice = {.estimates = query.estimates};
			search_anew(sought_at_first(query));
		} else if (!resume_strategy(search_, graph_)) {
			search_anew(std::clamp(graph_.choice.sought, kLeastSoughtLater / kGrowth, kMaxSought / kGrowth) * kGrowth);
		}
		hnsw::finish_batch(graph_.index);
		search_.table->unpin();
	}

	bool operator_result(const FilteredRow &row, double *distance) const override
	{
		if (search_.plan.by_cosine && graph_.facts.odd_query != 0)
			return false; /* the search may have used another query */
		return SearchMethod::operator_result(row, distance) &&
			   (search_.query.by_operator != nullptr ||
				hnsw::operator_result(graph_.index, row.distance, row.is_from_table, distance));
	}

	void explain(ExplainState *es) const override
	{
		const candidates::SearchStats &stats = search_.stats;
		explain_strategies(search_, "graph", es);
		explain_count("ef", graph_.ef, es);
		if (search_.plan.guarded)
			return;
		ExplainPropertyText("Graph", hnsw::describe_reads(graph_.index), es);
		const bool has_walked = graph_.aimed_rank > 0 && !is_exact(search_.strategy);
		if (const double recall = has_walked ? hnsw::describe_recall(graph_.index, graph_.aimed_rank) : NAN;
			!std::isnan(recall))
			ExplainPropertyFloat("Expected Recall", nullptr, recall, 3, es);
		explain_bitmap(search_.bitmap, es);
		explain_count("Nodes Visited", stats.nodes_visited, es);
		if (stats.codes > 0)
			explain_count("Codes Scored", stats.codes, es);
		explain_rows_read(search_, es);
	}

private:
	void describe_search(uint32 sought)
	{
		const SearchPlan &plan = search_.plan;
		const ScanQuery &query = search_.query;
		hnsw::forget_query(graph_.index);
		hnsw::begin_query(graph_.index, {{query.value, query.is_null},
										 plan.examples,
										 plan.by_cosine,
										 query.spec.ordered,
										 query.spec.all_rows,
										 plan.returns_distance});
		graph_.facts = hnsw::describe_index(graph_.index);
		/* A range seeks all its rows. */
		graph_.aimed_rank = sought < kMaxSought ? sought : 0;
		graph_.settings = hnsw::aim_search(graph_.index, graph_.aimed_rank, plan.filter != nullptr);
		graph_.settings.everything |= query.spec.exact;
		graph_.coverage = coverage_of(query, graph_);
		graph_.situation = situation_of(search_, graph_);
		graph_.drawn = {};
		graph_.choice = choose_effort(graph_.situation, graph_.choice, sought);
		graph_.ef = graph_.choice.ef;
		/* The graph's distances are rounded otherwise than the operator's, and a query of zero norm has none. */
		const bool lacks_distances = graph_.facts.odd_query == candidates::kNanRows && graph_.coverage.exact_only;
		if (!query.begun && query.spec.ordered && (query.spec.all_rows || lacks_distances))
			measure_by_operator(search_);
	}

	void search_anew(uint32 sought)
	{
		search_.stats.searches++;
		describe_search(sought);
		search_.table->set_filter(search_.plan.filter, nullptr, nullptr);
		TableProbes probes(search_, graph_);
		Choice &choice = graph_.choice;
		choice.members = probes.members();
		choice = choose_strategy(graph_.situation, choice, probes);
		for (Attempt attempt = {}; !run_strategy(search_, graph_, probes, &attempt);)
			choice = choose_again(graph_.situation, choice, attempt, probes);
	}

	FilteredSearch &search_;
	GraphState graph_ = {};
};

} /* namespace */

/* It has an IndexSearch of its own, so that one partition after another uses the same memory. */
std::optional<double> bound_graph_search(const FilteredSearch &search)
{
	const SearchPlan &plan = search.plan;
	const ScanQuery &query = search.query;
	if (plan.examples || query.spec.all_rows || passes_none(query) || (plan.by_cosine && query.spec.nan_first))
		return std::nullopt;
	PredicateLockRelation(plan.index, search.table->snapshot);
	candidates::SearchStats stats = {};
	hnsw::IndexSearch *index = hnsw::create_search(plan.index, search.table, &stats);
	MemoryContext caller = MemoryContextSwitchTo(hnsw::query_context(index));
	hnsw::begin_query(index, {.value = {query.value, query.is_null}, .by_cosine = plan.by_cosine});
	const hnsw::IndexFacts facts = hnsw::describe_index(index);
	std::optional<double> least;
	if (facts.has_copy && facts.odd_query == 0 &&
		(facts.unindexed & (query.spec.unindexed | candidates::kHugeRows)) == 0) {
		hnsw::ScanWants wants = hnsw::aim_search(index, sought_at_first(query), plan.filter != nullptr);
		wants.everything |= filter_strategy != kChooseStrategy && is_exact(static_cast<Strategy>(filter_strategy));
		wants.everything |= query.spec.exact;
		least = hnsw::least_distance(index, wants);
	}
	MemoryContextSwitchTo(caller);
	hnsw::destroy_search(index);
	return least;
}

SearchMethod *create_graph_method(FilteredSearch &search)
{
	return candidates::create<GraphMethod>(search);
}

} /* namespace vecext::search */
