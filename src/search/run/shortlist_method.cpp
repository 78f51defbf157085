/*
 * shortlist_method.cpp: see shortlist_method.h.
 */
#include <algorithm>
#include <cmath>

#include "search/run/shortlist_method.h"

#include "search/run/exact_search.h"
#include "search/run/explain_lines.h"
#include "search/run/filtered_search.h"
#include "search/run/table_probes.h"

namespace vecext::search {

void ShortlistMethod::next_batch()
{
	if (!search_.query.begun) {
		seeks_nan_ = false;
		begin(choose_strategy());
	} else if (is_exact(search_.strategy)) {
		begin(search_.strategy);
	} else if (const candidates::Stop stop = take_one_row(search_, nullptr); stop == candidates::Stop::kOverBudget) {
		begin(search_.bitmap.source != nullptr ? choose_with_bitmap(search_.strategy == Strategy::kSteered)
											   : Strategy::kTable);
	} else if (stop != candidates::Stop::kNone) {
		end_numbers();
	} else if (search_.query.spec.ranged) {
		apply_bound();
	}
}

void ShortlistMethod::explain(ExplainState *es) const
{
	explain_strategies(search_, index_part_, es);
	if (search_.plan.guarded)
		return;
	explain_bitmap(search_.bitmap, es);
	explain_work(es);
	explain_rows_read(search_, es);
}

/* A source that replaces another one gives the rows again that were returned. */
double ShortlistMethod::rows_wanted() const
{
	constexpr double kWithoutLimit = 4 * inverted::kUsualShortlistRows;
	const ScanQuery &query = search_.query;
	double rows = query.estimates.limit > 0 ? query.estimates.limit : kWithoutLimit;
	if (query.spec.ranged)
		rows = std::min(rows, kWithoutLimit * 4);
	return std::min<double>(std::max(rows, 2.0 * search_.returned.keys.size()), kMaxSought);
}

Strategy ShortlistMethod::choose_strategy()
{
	const auto forced = static_cast<Strategy>(filter_strategy);
	const bool measures_all = search_.query.spec.exact || needs_every_row() || is_exact(forced);
	if (search_.bitmap.source == nullptr || forced == Strategy::kTable) {
		if (measures_all)
			return Strategy::kTable;
		return search_.plan.filter != nullptr ? Strategy::kLazy : Strategy::kGraph;
	}
	if (measures_all || forced == Strategy::kSteered)
		return choose_with_bitmap(measures_all);
	if (forced == Strategy::kLazy || !bitmap_pays())
		return Strategy::kLazy;
	const bool is_large = search_.bitmap.members == nullptr && !fill_bitmap_unless_large(search_);
	return is_large && !bitmap_pays() ? Strategy::kLazy : choose_with_bitmap(false);
}

Strategy ShortlistMethod::choose_with_bitmap(bool measures_all)
{
	PlanBitmap &bitmap = search_.bitmap;
	if (bitmap.members == nullptr)
		fill_bitmap(bitmap);
	bitmap.last_count = bitmap.members->count(search_.query.estimates.rows / search_.plan.pages);
	const bool is_forced = static_cast<Strategy>(filter_strategy) == Strategy::kSteered;
	if (!measures_all && (is_forced || !are_few_members(bitmap.last_count)))
		return Strategy::kSteered;
	return can_read_members(search_) ? Strategy::kExact : Strategy::kTable;
}

void ShortlistMethod::begin(Strategy strategy)
{
	if (is_exact(strategy))
		search_by_operator(search_, strategy);
	else
		open_source(strategy);
}

void ShortlistMethod::open_source(Strategy strategy)
{
	const SearchPlan &plan = search_.plan;
	ScanQuery &query = search_.query;
	pg::FilterRows *steering = strategy == Strategy::kSteered ? search_.bitmap.members : nullptr;
	/* A bound on the distance from another query is a filter like any other. */
	ExprState *filter = plan.on_result != nullptr && !query.spec.ranged ? plan.quals : plan.filter;
	search_.table->set_filter(filter, nullptr, steering);
	query.drops_late_rows = query.spec.ordered && !query.spec.sorted_above && !seeks_nan_;
	begin_strategy(search_, strategy);
	before_ = search_.stats;
	const inverted::ShortlistOptions options = {
		.wanted = static_cast<uint64>(std::ceil(rows_wanted())),
		.order = {(query.spec.unindexed & candidates::kNullRows) != 0, query.spec.nan_first || seeks_nan_},
		.is_filtered = filter != nullptr,
		.few_pass = steering != nullptr && few_pass(),
		.many_fail = filter != nullptr && (steering == nullptr || plan.rest != nullptr || steering->lossy_pages > 0),
		.budget = filter_strategy == kChooseStrategy && !seeks_nan_ ? this : nullptr,
		.max_distance = max_distance_of(query),
		.by_examples = plan.examples ? query.spec.function : InvalidOid,
		.by_cosine = plan.by_cosine,
	};
	inverted::ShortlistSearch *source = inverted::ShortlistSearch::open(plan.index, {query.value, query.is_null},
																		options, *search_.table, search_.stats);
	begin_source(search_, source, candidates::LateRows::kKeep);
	source_ = source;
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
	open_source(search_.strategy);
}

} /* namespace vecext::search */
