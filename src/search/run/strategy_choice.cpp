/*
 * strategy_choice.cpp: see strategy_choice.h.
 */
#include <algorithm>
#include <cmath>
#include <limits>

#include "search/run/strategy_choice.h"

extern "C" {
#include "executor/executor.h"
#include "nodes/tidbitmap.h"
}

#include "search/run/node_sample.h"
#include "search/run/range_share.h"

namespace vecext::pg {

int filter_strategy = kChooseStrategy;

namespace {

/* Nodes looked at under a filter at least. */
constexpr uint32 kFilterEf = 160;

/* Of the nodes met, those that match. */
double expected_share(const FilteredSearch *search)
{
	return search->estimates.matches / std::max(search->estimates.reach, 1.0);
}

double page_rows(const FilteredSearch *search)
{
	return search->estimates.rows / search->heap_pages;
}

Outlook outlook_of(const FilteredSearch *search)
{
	const FilterEstimates &estimates = search->estimates;
	Outlook outlook = {estimates.rows,
					   search->heap_pages,
					   estimates.nodes,
					   estimates.matches,
					   estimates.members,
					   static_cast<double>(search->wanted),
					   static_cast<double>(search->ef),
					   std::isinf(search->range) ? estimates.nodes : estimates.reach};
	if (search->members == nullptr)
		return outlook;
	outlook.members = search->members->count(page_rows(search));
	outlook.matches = outlook.members * std::clamp(estimates.matches / std::max(estimates.members, 1.0), 1e-9, 1.0);
	return outlook;
}

/* For a walk that meets this share of matches, whatever their share of the table. */
Outlook outlook_at(const FilteredSearch *search, double share)
{
	Outlook outlook = outlook_of(search);
	outlook.matches = share * outlook.reach;
	outlook.wanted = search->sought * found_per_sought(share);
	return outlook;
}

void make_members(FilteredSearch *search)
{
	if (search->members != nullptr)
		return;
	/* As the executor runs its nodes: what a scan keeps for its next run must last. */
	MemoryContext caller = MemoryContextSwitchTo(search->bitmap_source->state->es_query_cxt);
	Node *result = MultiExecProcNode(search->bitmap_source);
	if (result == nullptr || !IsA(result, TIDBitmap))
		elog(ERROR, "unrecognized result from subplan");
	auto *bitmap = reinterpret_cast<TIDBitmap *>(result);
	MemoryContextSwitchTo(search->member_context);
	search->members = collect_members(bitmap);
	tbm_free(bitmap);
	MemoryContextSwitchTo(caller);
	search->counters.members = search->members->count(page_rows(search));
}

Strategy forced_strategy(FilteredSearch *search)
{
	const auto strategy = static_cast<Strategy>(filter_strategy);
	const bool uses_bitmap = strategy != Strategy::kLazy && strategy != Strategy::kTable;
	if (uses_bitmap && search->bitmap_source != nullptr)
		make_members(search);
	/* What is within a range lies near the query. */
	return strategy == Strategy::kAmong && search->spec.ranged ? Strategy::kLazy : strategy;
}

/* The one that finds all rows, in the index or not. */
Strategy exact_strategy(FilteredSearch *search)
{
	if (search->bitmap_source == nullptr)
		return Strategy::kTable;
	make_members(search);
	return Strategy::kExact;
}

/* Of the strategy that needs no luck. */
double alternative_cost(const FilteredSearch *search, const Outlook &outlook)
{
	if (outlook.members < 0)
		return table_cost(search->costs, outlook);
	const double bitmap = search->members == nullptr ? bitmap_cost(search->costs, outlook) : 0;
	return bitmap + exact_cost(search->costs, outlook);
}

/* Goes by the share of matches that a sample has. Where the estimate of all conditions
 * was wrong, that of those with an index was so by as much. */
void correct_estimates(FilteredSearch *search, double share)
{
	FilterEstimates &estimates = search->estimates;
	const double matches = std::max(share * estimates.nodes, 1.0), factor = matches / std::max(estimates.matches, 1.0);
	estimates.matches = matches;
	if (estimates.members >= 0)
		estimates.members = std::max(matches, std::min(estimates.members * factor, estimates.rows));
	set_effort(search, search->sought);
}

/* Whether there are not many more matches than estimated, since all are about to be
 * gone over: a generic plan goes by the average value of a column, and a query for the
 * most frequent one. Nodes are drawn for a small part of what is expected to be spent. */
void look_for_more_matches(FilteredSearch *search)
{
	constexpr double kPart = 0.03, kLeastDraws = 10, kDraws = 64, kManyMore = 4;
	constexpr uint32 kNoChance = 4;
	const double draw = search->costs.record + search->costs.fetch;
	const double draws = std::min(alternative_cost(search, outlook_of(search)) * kPart / draw, kDraws);
	if (search->spec.ranged || draws < kLeastDraws)
		return;
	draw_nodes(search, static_cast<uint32>(draws));
	const NodeSample &sample = search->sample;
	/* A few matches where hardly one was expected are worth a closer look. */
	if (sample.matches < kNoChance && sample.matches > kManyMore * sample.nodes * expected_share(search))
		draw_nodes(search, static_cast<uint32>(draws * kManyMore));
	if (sample.matches >= kNoChance && sample.matches > kManyMore * sample.nodes * expected_share(search))
		correct_estimates(search, static_cast<double>(sample.matches) / sample.nodes);
}

/* What estimates alone say. */
Strategy estimated_strategy(FilteredSearch *search)
{
	const Strategy first = first_strategy(search->costs, outlook_of(search));
	if (first == Strategy::kLazy)
		return first;
	look_for_more_matches(search);
	return first_strategy(search->costs, outlook_of(search));
}

/* A walk may cost several times what was expected. */
constexpr double kPatience = 4, kLeastPatience = 1.5;

/* But not more than what the alternative would have cost. */
double lazy_limit(const FilteredSearch *search, const Outlook &outlook)
{
	const double expected = lazy_cost(search->costs, outlook);
	return std::min(kPatience * expected,
					std::max(kLeastPatience * expected, alternative_cost(search, outlook_of(search))));
}

/* Whether a walk among the matches should ask a bitmap. */
bool bitmap_pays(const FilteredSearch *search, const Outlook &outlook)
{
	if (search->bitmap_source == nullptr || search->members != nullptr)
		return search->members != nullptr;
	return bitmap_cost(search->costs, outlook) + cost_among(search->costs, outlook, 0) <
		   cost_among(search->costs, outlook, search->costs.fetch);
}

double among_cost(const FilteredSearch *search, const Outlook &outlook)
{
	return cost_among(search->costs, outlook, bitmap_pays(search, outlook) ? 0 : search->costs.fetch);
}

/* Whether exact is sure to be worth it where a walk may not be. */
bool exact_is_affordable(const FilteredSearch *search, const Outlook &outlook)
{
	constexpr double kAffordable = 2;
	return alternative_cost(search, outlook) <= kAffordable * among_cost(search, outlook);
}

/* The share of matches near the query, after a walk was given up; 0 if they lie elsewhere. Where
 * the walk met too few to tell, nodes are drawn for a part of what reading all rows would cost. */
double learn_near_share(FilteredSearch *search)
{
	constexpr double kTelling = 3, kPart = 0.1, kNoChance = 8;
	const double found = search->rows.size(), met = std::max(static_cast<double>(search->met), found);
	if (found >= kTelling)
		return found / met;
	const double draw = search->costs.record + search->costs.fetch;
	draw_nodes(search, static_cast<uint32>(
						   std::min<double>(alternative_cost(search, outlook_of(search)) * kPart / draw, kMostDraws)));
	const NodeSample &sample = search->sample;
	if (sample.matches + found < kTelling || met * sample.matches > (kNoChance + kTelling * found) * sample.nodes)
		return 0;
	return (found + sample.matches) / (met + sample.nodes);
}

/* Corrects the rows within the range after a walk was given up. They are at least as many as
 * make the next walk longer. Returns the share of them that match. */
double learn_reach(FilteredSearch *search)
{
	FilterEstimates &estimates = search->estimates;
	const double share = std::min((search->rows.size() + 1.0) / (search->layer.within + 1.0), 1.0);
	const double walked = static_cast<double>(search->met) * search->costs.record / search->costs.visit;
	const double sampled = share_within(search->index, search->range) * estimates.nodes;
	const double reach = std::min(std::max(sampled, 2 * walked), estimates.nodes);
	estimates.matches *= reach / std::max(estimates.reach, 1.0);
	estimates.reach = reach;
	return share;
}

/* Whether the walk that was given up is still the cheapest way, with what it has learned. If so,
 * sets its effort. */
bool prepare_retry(FilteredSearch *search)
{
	constexpr uint32 kMostRetries = 3;
	if (search->retries++ >= kMostRetries)
		return false;
	const double share = std::isinf(search->range) ? learn_near_share(search) : learn_reach(search);
	if (share <= 0)
		return false;
	const Outlook near = outlook_at(search, share), whole = outlook_of(search);
	const double cost = search->steer ? steered_cost(search->costs, near) : lazy_cost(search->costs, near);
	if (cost >= alternative_cost(search, whole) || (!search->spec.ranged && cost >= among_cost(search, whole)))
		return false;
	search->near_share = share;
	set_effort(search, search->sought);
	return true;
}

/* Without a filter: whether so many rows are sought that reading all of them costs less. Up to the
 * greatest hnsw.ef_search, the planner has compared the two. */
bool reading_all_pays(const FilteredSearch *search)
{
	if (search->ef <= std::max<uint32>(kMaxEfSearch, search->probing.ef) || filter_strategy != kChooseStrategy)
		return false;
	const Outlook outlook = outlook_of(search);
	return alternative_cost(search, outlook) < lazy_cost(search->costs, outlook);
}

/* Nodes looked at for each row sought. When rows are read beyond the first batch, one that is found
 * late is lost to strict order, so later batches look farther ahead. */
uint32 look_ahead(const FilteredSearch *search)
{
	constexpr uint32 kAheadStrict = 4, kAheadSorted = 2;
	if (search->begun && keeps_strict_order(search))
		return kAheadStrict;
	return search->begun && search->spec.sorted_above ? kAheadSorted : 1;
}

/* Whether matches were not met because there are far fewer than estimated, and so few
 * that all are to be gone over: it takes less, or they are too thin to walk among. */
bool are_few(FilteredSearch *search)
{
	const NodeSample &sample = search->sample;
	do {
		if (!draw_until_far_fewer(search, kMostDraws, expected_share(search)))
			return sample.matches < lengthof(sample.matching);
		correct_estimates(search, (sample.matches + 1.0) / sample.nodes);
	} while (!exact_is_affordable(search, outlook_of(search)) &&
			 first_strategy(search->costs, outlook_of(search)) == Strategy::kLazy);
	return true;
}

/* Whether the last batch gave the nearest of all rows. What is left of them is to be found
 * in the same way. */
bool was_exact(const FilteredSearch *search)
{
	return search->returned_before > 0 && is_exact(search->strategy);
}

} /* namespace */

void set_effort(FilteredSearch *search, uint32 sought)
{
	const bool filtered = search->filter != nullptr;
	search->sought = sought;
	search->wanted = sought;
	if (filtered && sought < kMaxSought)
		search->wanted = static_cast<uint32>(
			sought * found_per_sought(search->near_share > 0 ? search->near_share : expected_share(search)));
	search->ef = std::max(search->probing.ef, filtered ? kFilterEf : 1);
	if (sought < kMaxSought)
		search->ef = std::max({search->ef, search->wanted, sought * look_ahead(search)});
}

bool reads_on_demand(const FilteredSearch *search)
{
	const FilterEstimates &estimates = search->estimates;
	return hnsw_iterative_scan != static_cast<int>(IterativeScan::kOff) && estimates.read > 0 &&
		   estimates.read < estimates.limit;
}

bool keeps_strict_order(const FilteredSearch *search)
{
	return search->spec.ordered && !search->spec.sorted_above &&
		   hnsw_iterative_scan != static_cast<int>(IterativeScan::kRelaxed);
}

Outlook outlook_of_walk(const FilteredSearch *search)
{
	const bool learned = search->near_share > 0 && search->strategy != Strategy::kAmong;
	return learned ? outlook_at(search, search->near_share) : outlook_of(search);
}

bool is_forced(const FilteredSearch *search)
{
	const auto strategy = static_cast<Strategy>(filter_strategy);
	const bool needs_bitmap = strategy == Strategy::kSteered || strategy == Strategy::kExact;
	return filter_strategy != kChooseStrategy && (!needs_bitmap || search->bitmap_source != nullptr);
}

Strategy choose_strategy(FilteredSearch *search)
{
	if (was_exact(search))
		return search->strategy;
	if (search->inexact)
		return exact_strategy(search);
	if (search->filter == nullptr)
		return reading_all_pays(search) ? exact_strategy(search) : Strategy::kGraph;
	if (is_forced(search))
		return forced_strategy(search);
	if (search->members == nullptr) {
		const Strategy first = estimated_strategy(search);
		if (first != Strategy::kExact)
			return first;
		make_members(search);
	}
	return strategy_with_bitmap(search->costs, outlook_of(search));
}

double effort_limit(const FilteredSearch *search)
{
	const Outlook outlook = outlook_of_walk(search);
	if (is_forced(search))
		return std::numeric_limits<double>::infinity();
	switch (search->strategy) {
	case Strategy::kLazy:
		return lazy_limit(search, outlook);
	case Strategy::kSteered:
		return std::min(kPatience * steered_cost(search->costs, outlook),
						exact_cost(search->costs, outlook_of(search)));
	case Strategy::kAmong:
		return alternative_cost(search, outlook);
	default:
		return std::numeric_limits<double>::infinity();
	}
}

Strategy next_strategy(FilteredSearch *search)
{
	if (search->strategy == Strategy::kAmong || search->filter == nullptr || search->walk_ended)
		return exact_strategy(search);
	if (prepare_retry(search))
		return search->strategy;
	if (search->spec.ranged || exact_is_affordable(search, outlook_of(search)) ||
		(search->members == nullptr && are_few(search)))
		return exact_strategy(search);
	if (bitmap_pays(search, outlook_of(search)))
		make_members(search);
	return Strategy::kAmong;
}

} /* namespace vecext::pg */
