/*
 * shortlist_method.cpp: Vector Search over an inverted index of multivectors or dense vectors.
 *
 * The filter is applied before the candidates are counted, so recall does not fall with the share of rows that pass.
 * A bitmap only saves time. A range takes the nearest rows until one fails its bound.
 */
#include <algorithm>
#include <cmath>

#include "inverted/search/sources.h"
#include "search/run/exact_search.h"
#include "search/run/explain_lines.h"
#include "search/run/filtered_search.h"
#include "search/run/race.h"

namespace vecext::search {

namespace {

class ShortlistMethod final : public SearchMethod {
public:
	ShortlistMethod(FilteredSearch &search, inverted::ValueKind kind) : search_(search), kind_(kind) {}

	WalkOffer prepare() override;
	candidates::Stop walk() override;
	void measure() override { search_by_operator(search_); }
	bool resume() override;
	/* A whole shortlist is tested at once. If a join drops some of it, a larger search follows. The lists that it
	 * scans grow with the root of the rows. */
	double worth_in_lookups(const FilterEstimates &estimates) const override
	{
		constexpr double kPerResult = 10, kPerRoot = 0.7;
		return estimates.limit > 0 ? kPerResult * estimates.limit + kPerRoot * std::sqrt(estimates.nodes) : 0;
	}
	void explain(ExplainState *es) const override;

private:
	double rows_wanted() const;
	void apply_bound();
	void end_numbers();

	FilteredSearch &search_;
	inverted::ValueKind kind_;
	const inverted::ShortlistSearch *source_ = nullptr;
	bool seeks_nan_ = false; /* the rows with a distance have ended */
};

/* Of the first batch. A source that replaces another one gives the rows again that were returned. */
double ShortlistMethod::rows_wanted() const
{
	constexpr double kWithoutLimit = 4 * inverted::kUsualShortlistRows;
	const ScanQuery &query = search_.query;
	double rows = query.estimates.limit > 0 ? query.estimates.limit : kWithoutLimit;
	if (query.spec.ranged)
		rows = std::min(rows, kWithoutLimit * 4);
	return std::min<double>(std::max(rows, 2.0 * search_.returned.keys.size()), kMaxSought);
}

WalkOffer ShortlistMethod::prepare()
{
	const ScanQuery &query = search_.query;
	seeks_nan_ = false;
	const bool misses_rows = inverted::is_dense(kind_) ? needs_every_row(query.spec) ||
															 std::isinf(inverted::search_effort(search_.plan.index))
													   : query.spec.all_rows || query.estimates.limit <= 0;
	const double sought = query.spec.ranged && query.estimates.limit <= 0 ? kMaxSought : rows_wanted();
	return {inverted::shortlist_costs(kind_, {query.value, query.is_null}, search_.plan.examples,
									  search_.race->chooser.known().nodes, sought, *search_.table),
			sought, misses_rows || query.spec.exact || is_exact(static_cast<Strategy>(filter_strategy))};
}

candidates::Stop ShortlistMethod::walk()
{
	const SearchPlan &plan = search_.plan;
	ScanQuery &query = search_.query;
	const pg::FilterRows *steering = search_.strategy == Strategy::kSteered ? search_.bitmap.members : nullptr;
	/* A bound on the distance from another query is a filter like any other. */
	ExprState *filter = plan.on_result != nullptr && !query.spec.ranged ? plan.quals : plan.filter;
	search_.table->set_filter(filter, nullptr);
	query.drops_late_rows = query.spec.ordered && !query.spec.sorted_above && !seeks_nan_;
	const inverted::ShortlistOptions options = {
		.wanted = static_cast<uint64>(std::ceil(rows_wanted())),
		.order = {(query.spec.unindexed & candidates::kNullRows) != 0, query.spec.nan_first || seeks_nan_},
		.is_filtered = filter != nullptr,
		.few_pass = steering != nullptr && search_.bitmap.last_count <= search_.race->chooser.situation().index.needed,
		.many_fail = filter != nullptr && (steering == nullptr || !search_.bitmap.has_whole_filter),
		.tests_are_dear = search_.bitmap.lists->lacks_keys(),
		.budget = seeks_nan_ ? nullptr : search_.race,
		.max_distance = max_distance_of(query),
		.by_examples = plan.examples ? query.spec.function : InvalidOid,
		.by_cosine = plan.by_cosine,
	};
	inverted::ShortlistSearch *source = inverted::ShortlistSearch::open(plan.index, {query.value, query.is_null},
																		options, *search_.table, search_.stats);
	begin_source(search_, source, candidates::LateRows::kKeep);
	source_ = source;
	return candidates::Stop::kNone;
}

bool ShortlistMethod::resume()
{
	const candidates::Stop stop =
		is_exact(search_.strategy) ? candidates::Stop::kOverBudget : take_one_row(search_, nullptr);
	if (stop == candidates::Stop::kOverBudget)
		return false;
	if (stop != candidates::Stop::kNone)
		end_numbers();
	else if (search_.query.spec.ranged)
		apply_bound();
	return true;
}

/* The filter on candidates lacks the bound on the distance. After a number fails it, so do all that follow. */
void ShortlistMethod::apply_bound()
{
	FilteredTable &table = *search_.table;
	const FilteredRow row = search_.batch.rows.back();
	const bool is_first = row.rank < DistanceRank::kNumber;
	if ((is_first || !seeks_nan_) && table.reader.fetch(row.tid, table.probe) &&
		table.passes(search_.plan.on_result, table.probe))
		return;
	search_.batch.rows.clear();
	if (!is_first)
		end_numbers();
}

/* NaN is greater than all numbers, so it passes a lower bound on a similarity. Those rows would have come last. */
void ShortlistMethod::end_numbers()
{
	const SearchSpec &spec = search_.query.spec;
	search_.batch.complete =
		!spec.ranged || seeks_nan_ || spec.scale > 0 || spec.nan_first || !source_->has_zero_rows();
	if (search_.batch.complete)
		return;
	seeks_nan_ = true;
	begin_strategy(search_, search_.strategy);
	walk();
}

void ShortlistMethod::explain(ExplainState *es) const
{
	const candidates::SearchStats &stats = search_.stats;
	explain_strategies(search_, inverted::is_dense(kind_) ? "lists" : "codes", es);
	if (search_.plan.guarded)
		return;
	explain_bitmap(search_.bitmap, es);
	if (inverted::is_dense(kind_)) {
		explain_count("Lists Scanned", stats.lists, es);
		explain_count("Codes Scored", stats.codes, es);
		explain_count("Fine Codes Read", stats.fine_codes, es);
	} else {
		explain_count("Ranked by Centroids", stats.centroid_sets, es);
		explain_count("Compared by Codes", stats.codes, es);
	}
	explain_rows_read(search_, es);
}

} /* namespace */

SearchMethod *create_inverted_method(FilteredSearch &search)
{
	const inverted::ValueKind kind = inverted::opclass_traits(search.plan.index).kind;
	return inverted::has_codes(kind) ? candidates::create<ShortlistMethod>(search, kind)
									 : create_postings_method(search);
}

} /* namespace vecext::search */
