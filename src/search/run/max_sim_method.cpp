/*
 * max_sim_method.cpp: Vector Search over an inverted index of multivectors.
 *
 * Testing a row costs much less than comparing its codes. So the filter is applied before the
 * candidates are counted, and recall does not fall with the share of rows that pass. A bitmap only
 * saves time. Where very few rows pass, all of them are measured.
 */
#include <algorithm>

#include "inverted/search/max_sim_search.h"
#include "search/run/exact_search.h"
#include "search/run/explain_lines.h"
#include "search/run/filtered_search.h"
#include "search/run/table_probes.h"

namespace vecext::search {

namespace {

/* ---- the choice ---- */

double max_sim_rows_wanted(const FilterEstimates &estimates)
{
	return std::min<double>(estimates.limit, kMaxSought);
}

double members_of_bitmap(FilteredSearch &search)
{
	if (search.bitmap.members == nullptr)
		fill_bitmap(search.bitmap);
	search.bitmap.last_count = search.bitmap.members->count(search.query.estimates.rows / search.plan.pages);
	return search.bitmap.last_count;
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

Strategy choose_max_sim_strategy(FilteredSearch &search)
{
	const ScanQuery &query = search.query;
	const auto forced = static_cast<Strategy>(filter_strategy);
	const bool measures_all = query.spec.all_rows || query.estimates.limit <= 0 || is_exact(forced);
	if (search.bitmap.source == nullptr || forced == Strategy::kTable) {
		if (measures_all)
			return Strategy::kTable;
		return search.plan.filter != nullptr ? Strategy::kLazy : Strategy::kGraph;
	}
	if (!measures_all && forced != Strategy::kSteered && (forced == Strategy::kLazy || !bitmap_pays(query.estimates)))
		return Strategy::kLazy;
	const double members = members_of_bitmap(search);
	if (!measures_all && (forced == Strategy::kSteered || !are_few_members(query.estimates, members)))
		return Strategy::kSteered;
	return can_read_members(search) ? Strategy::kExact : Strategy::kTable;
}

/* ---- rows ---- */

class MaxSimMethod final : public SearchMethod {
public:
	explicit MaxSimMethod(FilteredSearch &search) : search_(search) {}

	void next_batch() override
	{
		const Strategy strategy = search_.query.begun ? search_.strategy : choose_max_sim_strategy(search_);
		if (is_exact(strategy)) {
			search_by_operator(search_, strategy);
			return;
		}
		if (!search_.query.begun)
			open_source(strategy);
		search_.batch.complete = take_one_row(search_, nullptr) != candidates::Stop::kNone;
		if (!search_.batch.complete && search_.query.spec.ranged)
			apply_bound();
	}

	void explain(ExplainState *es) const override
	{
		explain_strategies(search_, "codes", es);
		if (search_.plan.guarded)
			return;
		explain_bitmap(search_.bitmap, es);
		explain_count("Ranked by Centroids", search_.stats.centroid_sets, es);
		explain_count("Compared by Codes", search_.stats.codes, es);
		explain_rows_read(search_, es);
	}

private:
	void open_source(Strategy strategy)
	{
		const SearchPlan &plan = search_.plan;
		ScanQuery &query = search_.query;
		const double wanted = max_sim_rows_wanted(query.estimates);
		const bool is_steered = strategy == Strategy::kSteered;
		/* A bound on the distance from another query is a filter like any other. */
		search_.table->set_filter(plan.on_result != nullptr && !query.spec.ranged ? plan.quals : plan.filter, nullptr,
								  is_steered ? search_.bitmap.members : nullptr);
		const inverted::MaxSimOptions options = {
			.wanted = static_cast<uint64>(std::ceil(wanted)),
			.order = {(query.spec.unindexed & candidates::kNullRows) != 0, query.spec.nan_first},
			.few_pass = is_steered && search_.bitmap.last_count <= inverted::candidates_for(wanted),
		};
		query.drops_late_rows = !query.spec.sorted_above;
		begin_strategy(search_, strategy);
		auto *source = candidates::create<inverted::MaxSimSearch>(plan.index, NullableDatum{query.value, query.is_null},
																  options, *search_.table, search_.stats);
		begin_source(search_, source, candidates::LateRows::kKeep);
	}

	/* The filter on candidates lacks the bound on the distance. After a number fails it, so do all that follow. */
	void apply_bound()
	{
		FilteredTable &table = *search_.table;
		const FilteredRow row = search_.batch.rows.back();
		if (table.reader.fetch(row.tid, table.probe) && table.passes(search_.plan.on_result, table.probe))
			return;
		search_.batch.rows.clear();
		search_.batch.complete = row.rank >= DistanceRank::kNumber;
	}

	FilteredSearch &search_;
};

} /* namespace */

SearchMethod *create_max_sim_method(FilteredSearch &search)
{
	return candidates::create<MaxSimMethod>(search);
}

} /* namespace vecext::search */
