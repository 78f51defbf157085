/*
 * strategy_choice.cpp: see strategy_choice.h.
 */
#include <algorithm>
#include <cmath>
#include <limits>

#include "search/run/strategy_choice.h"

namespace vecext::search {

namespace {

/* Nodes looked at under a filter at least. */
constexpr uint32_t kFilterEf = 160;

/* Of the nodes met, those that match. */
double expected_share(const Choice &choice)
{
	return choice.estimates.matches / std::max(choice.estimates.reach, 1.0);
}

/* The last row sought has the rank sought / share among all rows. */
double matches_wanted(const Situation &situation, uint32_t sought, double share)
{
	constexpr double kLeastShare = 1e-9, kMost = 6.0 * kMaxSought;
	share = std::clamp(share, kLeastShare, 1.0);
	return std::min(std::max(sought * found_per_sought(share), situation.target_nodes.at(sought / share) * share),
					kMost);
}

/* Sets the rows sought, and by them the rows wanted and ef. */
void set_effort(const Situation &situation, Choice &choice, uint32_t sought)
{
	const bool filtered = situation.filtered;
	choice.sought = sought;
	choice.wanted = sought;
	if (filtered && sought < kMaxSought)
		choice.wanted = static_cast<uint32_t>(
			matches_wanted(situation, sought, choice.near_share > 0 ? choice.near_share : expected_share(choice)));
	choice.ef = std::max(situation.least_ef, filtered ? kFilterEf : 1);
	if (sought < kMaxSought)
		choice.ef = std::max({choice.ef, choice.wanted, sought * situation.look_ahead,
							  static_cast<uint32_t>(std::min<float>(situation.target_nodes.at(sought), kMaxSought))});
}

Outlook outlook_of(const Situation &situation, const Choice &choice)
{
	const FilterEstimates &estimates = choice.estimates;
	Outlook outlook = {
		.rows = estimates.rows,
		.pages = situation.pages,
		.nodes = estimates.nodes,
		.matches = estimates.matches,
		.members = estimates.members,
		.wanted = static_cast<double>(choice.wanted),
		.ef = static_cast<double>(choice.ef),
		.reach = situation.range_ends_walk ? estimates.reach : estimates.nodes,
	};
	if (!choice.has_members())
		return outlook;
	outlook.members = choice.members;
	outlook.matches = outlook.members * std::clamp(estimates.matches / std::max(estimates.members, 1.0), 1e-9, 1.0);
	return outlook;
}

/* For a walk that meets this share of matches, whatever their share of the table. */
Outlook outlook_at(const Situation &situation, const Choice &choice, double share)
{
	Outlook outlook = outlook_of(situation, choice);
	outlook.matches = share * outlook.reach;
	outlook.wanted = matches_wanted(situation, choice.sought, share);
	return outlook;
}

void make_members(Choice &choice, Probes &probes)
{
	if (!choice.has_members())
		choice.members = probes.make_bitmap();
	if (probes.bitmap_has_whole_filter())
		choice.estimates.members = choice.estimates.matches;
}

Strategy forced_strategy(const Situation &situation, Choice &choice, Probes &probes)
{
	const auto strategy = static_cast<Strategy>(situation.forced);
	const bool uses_bitmap = strategy != Strategy::kLazy && strategy != Strategy::kTable;
	if (uses_bitmap && situation.has_bitmap)
		make_members(choice, probes);
	/* What is within a range lies near the query. */
	return strategy == Strategy::kAmong && situation.ranged ? Strategy::kLazy : strategy;
}

/* The one that finds all rows, in the index or not. */
Strategy exact_strategy(const Situation &situation, Choice &choice, Probes &probes)
{
	if (!situation.has_bitmap)
		return Strategy::kTable;
	make_members(choice, probes);
	return Strategy::kExact;
}

/* Of the strategy that needs no luck. */
double alternative_cost(const Situation &situation, const Choice &choice, const Outlook &outlook)
{
	if (outlook.members < 0)
		return table_cost(situation.costs, outlook);
	const double bitmap = !choice.has_members() ? bitmap_cost(situation.costs, outlook) : 0;
	return bitmap + exact_cost(situation.costs, outlook);
}

/* Goes by the share of matches that a sample has. Where the estimate of all conditions
 * was wrong, that of those with an index was so by as much. */
void correct_estimates(const Situation &situation, Choice &choice, double share)
{
	FilterEstimates &estimates = choice.estimates;
	const double matches = std::max(share * estimates.nodes, 1.0), factor = matches / std::max(estimates.matches, 1.0);
	estimates.matches = matches;
	if (estimates.members >= 0)
		estimates.members = std::max(matches, std::min(estimates.members * factor, estimates.rows));
	set_effort(situation, choice, choice.sought);
}

/* Whether there are not many more matches than estimated, since much is about to be
 * spent: a generic plan goes by the average value of a column, and a query for the
 * most frequent one. Nodes are drawn for about `budget`. */
void look_for_more_matches(const Situation &situation, Choice &choice, Probes &probes, double budget)
{
	constexpr double kLeastDraws = 10, kDraws = 64, kManyMore = 4;
	constexpr uint32_t kNoChance = 4;
	const double draw = situation.costs.record + situation.costs.fetch;
	const double draws = std::min(budget / draw, kDraws);
	if (situation.ranged || draws < kLeastDraws)
		return;
	SampleCounts sample = probes.draw(static_cast<uint32_t>(draws), 0);
	/* A few matches where hardly one was expected are worth a closer look. */
	if (sample.matches < kNoChance && sample.matches > kManyMore * sample.nodes * expected_share(choice))
		sample = probes.draw(static_cast<uint32_t>(draws * kManyMore), 0);
	if (sample.matches >= kNoChance && sample.matches > kManyMore * sample.nodes * expected_share(choice))
		correct_estimates(situation, choice, static_cast<double>(sample.matches) / sample.nodes);
}

/* What estimates alone say. */
Strategy estimated_strategy(const Situation &situation, Choice &choice, Probes &probes)
{
	constexpr double kPart = 0.03;
	const Outlook outlook = outlook_of(situation, choice);
	if (first_strategy(situation.costs, outlook) != Strategy::kLazy)
		look_for_more_matches(situation, choice, probes, kPart * alternative_cost(situation, choice, outlook));
	else if (situation.has_copy) /* the estimate decides how many pending rows are measured */
		look_for_more_matches(situation, choice, probes, kPart * lazy_cost(situation.costs, outlook));
	return first_strategy(situation.costs, outlook_of(situation, choice));
}

/* False if the bitmap turns out so large that a walk needs none. */
bool make_members_unless_many(const Situation &situation, Choice &choice, Probes &probes)
{
	const double budget = bitmap_budget(choice.estimates.rows);
	choice.members = probes.try_bitmap(budget);
	if (!choice.has_members()) {
		look_for_more_matches(situation, choice, probes, budget / 2);
		if (first_strategy(situation.costs, outlook_of(situation, choice)) == Strategy::kLazy)
			return false;
	}
	make_members(choice, probes);
	return true;
}

/* A walk may cost several times what was expected. */
constexpr double kPatience = 4, kLeastPatience = 1.5;

/* But not more than what the alternative would have cost. */
double lazy_limit(const Situation &situation, const Choice &choice, const Outlook &outlook)
{
	const double expected = lazy_cost(situation.costs, outlook);
	return std::min(kPatience * expected, std::max(kLeastPatience * expected,
												   alternative_cost(situation, choice, outlook_of(situation, choice))));
}

/* Whether a walk among the matches should ask a bitmap. */
bool bitmap_pays(const Situation &situation, const Choice &choice, const Outlook &outlook)
{
	if (!situation.has_bitmap || choice.has_members())
		return choice.has_members();
	return bitmap_cost(situation.costs, outlook) + cost_among(situation.costs, outlook, 0) <
		   cost_among(situation.costs, outlook, situation.costs.fetch);
}

double among_cost(const Situation &situation, const Choice &choice, const Outlook &outlook)
{
	return cost_among(situation.costs, outlook, bitmap_pays(situation, choice, outlook) ? 0 : situation.costs.fetch);
}

/* Whether exact is sure to be worth it where a walk may not be. */
bool exact_is_affordable(const Situation &situation, const Choice &choice, const Outlook &outlook)
{
	constexpr double kAffordable = 2;
	return alternative_cost(situation, choice, outlook) <= kAffordable * among_cost(situation, choice, outlook);
}

/* The share of matches near the query, after a walk was given up; 0 if they lie elsewhere. Where
 * the walk met too few to tell, nodes are drawn for a part of what reading all rows would cost. */
double learn_near_share(const Situation &situation, const Choice &choice, const Attempt &attempt, Probes &probes)
{
	constexpr double kTelling = 3, kPart = 0.1, kNoChance = 8;
	const double found = attempt.found, met = std::max(static_cast<double>(attempt.met), found);
	/* A retry is given up when it has had bad luck, so the share that was learned before still counts a little. */
	if (found >= kTelling && choice.near_share > 0)
		return std::min((found + kTelling) / (met + kTelling / choice.near_share), 1.0);
	if (found >= kTelling)
		return found / met;
	const double draw = situation.costs.record + situation.costs.fetch;
	const double draws =
		std::min<double>(alternative_cost(situation, choice, outlook_of(situation, choice)) * kPart / draw, kMostDraws);
	const SampleCounts sample = probes.draw(static_cast<uint32_t>(draws), 0);
	if (sample.matches + found < kTelling || met * sample.matches > (kNoChance + kTelling * found) * sample.nodes)
		return 0;
	return (found + sample.matches) / (met + sample.nodes);
}

/* Corrects the rows within the range after a walk was given up. They are at least as many as
 * make the next walk longer. Returns the share of them that match. */
double learn_reach(const Situation &situation, Choice &choice, const Attempt &attempt, Probes &probes)
{
	FilterEstimates &estimates = choice.estimates;
	const double share = std::min((attempt.found + 1.0) / (attempt.within + 1.0), 1.0);
	const double walked = static_cast<double>(attempt.met) * situation.costs.record / situation.costs.visit;
	const double sampled = probes.share_in_range() * estimates.nodes;
	const double reach = std::min(std::max(sampled, 2 * walked), estimates.nodes);
	estimates.matches *= reach / std::max(estimates.reach, 1.0);
	estimates.reach = reach;
	return share;
}

/* Whether the walk that was given up is still the cheapest way, with what it has learned. If so,
 * sets its effort. */
bool prepare_retry(const Situation &situation, Choice &choice, const Attempt &attempt, Probes &probes)
{
	constexpr uint32_t kMostRetries = 3;
	if (choice.retries++ >= kMostRetries)
		return false;
	const double share = situation.range_ends_walk ? learn_reach(situation, choice, attempt, probes)
												   : learn_near_share(situation, choice, attempt, probes);
	if (share <= 0)
		return false;
	const Outlook near = outlook_at(situation, choice, share), whole = outlook_of(situation, choice);
	const double cost =
		choice.strategy == Strategy::kSteered ? steered_cost(situation.costs, near) : lazy_cost(situation.costs, near);
	if (cost >= alternative_cost(situation, choice, whole) ||
		(!situation.ranged && cost >= among_cost(situation, choice, whole)))
		return false;
	choice.near_share = share;
	set_effort(situation, choice, choice.sought);
	return true;
}

/* Without a filter: whether so many rows are sought that reading all of them costs less. Up to the
 * greatest hnsw.ef_search, the planner has compared the two for the first batch. */
bool reading_all_pays(const Situation &situation, const Choice &choice)
{
	if ((choice.ef <= situation.planned_ef && !situation.rows_returned) || situation.forced != kChooseStrategy)
		return false;
	const Outlook outlook = outlook_of(situation, choice);
	return alternative_cost(situation, choice, outlook) < lazy_cost(situation.costs, outlook);
}

/* Whether matches were not met because there are far fewer than estimated, and so few
 * that all are to be gone over: it takes less, or they are too thin to walk among. */
bool are_few(const Situation &situation, Choice &choice, Probes &probes)
{
	do {
		const double share = expected_share(choice);
		const SampleCounts sample = probes.draw(kMostDraws, share);
		if (!are_far_fewer(sample.matches, sample.nodes * share))
			return sample.matches < kSampleMatches;
		correct_estimates(situation, choice, (sample.matches + 1.0) / sample.nodes);
	} while (!exact_is_affordable(situation, choice, outlook_of(situation, choice)) &&
			 first_strategy(situation.costs, outlook_of(situation, choice)) == Strategy::kLazy);
	return true;
}

/* Whether the last batch gave the nearest of all rows. What is left of them is to be found
 * in the same way. */
bool was_exact(const Situation &situation, const Choice &choice)
{
	return situation.rows_returned && is_exact(choice.strategy);
}

Strategy opening_strategy(const Situation &situation, Choice &choice, Probes &probes)
{
	if (was_exact(situation, choice))
		return choice.strategy;
	if (situation.exact_only)
		return exact_strategy(situation, choice, probes);
	if (!situation.filtered)
		return reading_all_pays(situation, choice) ? exact_strategy(situation, choice, probes) : Strategy::kGraph;
	if (is_forced(situation))
		return forced_strategy(situation, choice, probes);
	if (!choice.has_members()) {
		const Strategy first = estimated_strategy(situation, choice, probes);
		if (first != Strategy::kExact)
			return first;
		if (!make_members_unless_many(situation, choice, probes))
			return Strategy::kLazy;
	}
	return strategy_with_bitmap(situation.costs, outlook_of(situation, choice));
}

Strategy next_strategy(const Situation &situation, Choice &choice, const Attempt &attempt, Probes &probes)
{
	if (choice.strategy == Strategy::kAmong || !situation.filtered || attempt.ended)
		return exact_strategy(situation, choice, probes);
	if (prepare_retry(situation, choice, attempt, probes))
		return choice.strategy;
	if (situation.ranged || exact_is_affordable(situation, choice, outlook_of(situation, choice)) ||
		(!choice.has_members() && are_few(situation, choice, probes)))
		return exact_strategy(situation, choice, probes);
	if (bitmap_pays(situation, choice, outlook_of(situation, choice)))
		make_members(choice, probes);
	return Strategy::kAmong;
}

} /* namespace */

Outlook outlook_of_walk(const Situation &situation, const Choice &choice)
{
	const bool learned = choice.near_share > 0 && choice.strategy != Strategy::kAmong;
	return learned ? outlook_at(situation, choice, choice.near_share) : outlook_of(situation, choice);
}

bool is_forced(const Situation &situation)
{
	const auto strategy = static_cast<Strategy>(situation.forced);
	const bool needs_bitmap = strategy == Strategy::kSteered || strategy == Strategy::kExact;
	return situation.forced != kChooseStrategy && (!needs_bitmap || situation.has_bitmap);
}

Choice choose_effort(const Situation &situation, Choice choice, uint32_t sought)
{
	set_effort(situation, choice, sought);
	return choice;
}

Choice choose_strategy(const Situation &situation, Choice choice, Probes &probes)
{
	choice.retries = 0;
	choice.strategy = opening_strategy(situation, choice, probes);
	return choice;
}

double effort_limit(const Situation &situation, const Choice &choice)
{
	const Outlook outlook = outlook_of_walk(situation, choice);
	if (is_forced(situation))
		return std::numeric_limits<double>::infinity();
	switch (choice.strategy) {
	case Strategy::kLazy:
		return lazy_limit(situation, choice, outlook);
	case Strategy::kSteered:
		return std::min(kPatience * steered_cost(situation.costs, outlook),
						exact_cost(situation.costs, outlook_of(situation, choice)));
	case Strategy::kAmong:
		return alternative_cost(situation, choice, outlook);
	default:
		return std::numeric_limits<double>::infinity();
	}
}

bool resuming_pays(const Situation &situation, Choice choice, uint32_t sought)
{
	set_effort(situation, choice, std::max(sought, kLeastSoughtLater));
	const Outlook near = outlook_of_walk(situation, choice);
	const double cost =
		choice.strategy == Strategy::kSteered ? steered_cost(situation.costs, near) : lazy_cost(situation.costs, near);
	return is_forced(situation) || cost <= alternative_cost(situation, choice, outlook_of(situation, choice));
}

Choice choose_again(const Situation &situation, Choice choice, const Attempt &attempt, Probes &probes)
{
	choice.strategy = next_strategy(situation, choice, attempt, probes);
	return choice;
}

} /* namespace vecext::search */
