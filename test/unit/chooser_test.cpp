/*
 * chooser_test.cpp: the chooser of strategies on imagined tables, whose true costs are known.
 */
#include <algorithm>
#include <cmath>
#include <random>
#include <vector>

#include <gtest/gtest.h>

#include "search/run/chooser.h"

namespace vecext::search {
namespace {

constexpr candidates::IndexCosts kCopyCosts = {
	.start = 40e3, .entry = 2000, .match = 1200, .needed = 10, .distance = 700, .bound = 150};
constexpr candidates::IndexCosts kListCosts = {
	.start = 300e3, .entry = 230, .match = 1300, .needed = 100, .distance = 4000};
constexpr candidates::IndexCosts kPostingCosts = {
	.start = 100e3, .entry = 100, .match = 5000, .needed = 10, .distance = 5000};

struct ImaginedSearch final : Probes {
	double rows = 100000;
	double members = -1; /* negative: there is no bitmap */
	double matches = 50000;
	double second_index = 0; /* the rows of an index that would shrink the members to the matches; 0: there is none */
	double hidden = 0;       /* the nearest rows, of which none is a member or matches */
	double density = 1;      /* of matches behind those, over that in the table */
	double error = 1;        /* the factor of the planner's estimates */
	Situation situation = {kCopyCosts, TableCosts(1, 0), 10, true, false, false, false, kChooseStrategy};

	std::mt19937 random{1};
	bool is_listed = false;
	double work = 0;
	std::vector<Strategy> strategies;

	double pages() const { return rows / 5; }
	double member_pages() const { return -pages() * std::expm1(-members / pages()); }
	double near_share(double count) const { return std::min(density * count / rows, 1.0); }
	double depth() const { return std::min(hidden + situation.index.needed / near_share(matches), rows); }

	std::optional<Listing> list(double budget) override
	{
		work += std::min(budget, members * TableCosts::kListedRow);
		is_listed = members * TableCosts::kListedRow <= budget;
		if (!is_listed)
			return std::nullopt;
		work += std::min(budget, second_index * TableCosts::kListedRow);
		if (second_index > 0 && second_index * TableCosts::kListedRow <= budget)
			members = matches;
		return Listing{members, member_pages(), false, members == matches, second_index > 0 && members > matches};
	}

	void draw(Sample &sample) override
	{
		work += situation.table.fetch;
		sample.add(static_cast<double>(random()) / std::mt19937::max() < matches / (is_listed ? members : rows));
	}

	double walk_cost(double rank, bool is_steered) const
	{
		const double behind = std::max(rank - hidden, 0.0), tested = is_steered ? behind * near_share(members) : rank;
		const candidates::IndexCosts &index = situation.index;
		return index.start + rank * index.entry + tested * situation.table.fetch +
			   behind * near_share(matches) * index.match;
	}

	double measuring_cost() const
	{
		const TableCosts &table = situation.table;
		const double distances = matches * situation.index.distance;
		if (members < 0)
			return pages() * (table.page + TableCosts::kScannedPage) + rows * TableCosts::kRow + distances;
		const double read = std::min(2 * situation.sought / matches, 1.0);
		return std::min(member_pages() * table.page + members * TableCosts::kRow + distances,
						members * situation.index.bound + read * (members * table.fetch + distances));
	}

	double least_work() const
	{
		const double by_table =
			members < 0 ? measuring_cost()
						: members * TableCosts::kListedRow + std::min(measuring_cost(), walk_cost(depth(), true));
		return std::min(by_table, walk_cost(depth(), false));
	}

	/* It ends when a walk among the matches begins. */
	void run()
	{
		const auto guess = [&](double count) { return count < 0 ? count : std::clamp(count * error, 1.0, rows); };
		Chooser chooser({10, 0, 0, rows, pages(), rows, rows, guess(matches), guess(members), 1}, *this);
		chooser.begin(situation, 0);
		strategies = {chooser.strategy()};
		double rank = 0, walked = 0;
		while (rank < depth() && chooser.strategy() < Strategy::kAmong) {
			const double next = std::min(rank * 1.2 + 10, depth());
			const bool is_steered = chooser.strategy() == Strategy::kSteered;
			walked += walk_cost(next, is_steered) - (rank > 0 ? walk_cost(rank, is_steered) : 0);
			rank = next;
			if (rank < depth())
				chooser.lets_walk(walked, std::floor(std::max(rank - hidden, 0.0) * near_share(matches)));
			if (chooser.strategy() != strategies.back())
				strategies.push_back(chooser.strategy());
		}
		work += walked + (is_exact(chooser.strategy()) ? measuring_cost() : 0);
	}
};

using Strategies = std::vector<Strategy>;

TEST(Chooser, LetsMembersFailForAboutTheCostOfReadingThemInOrder)
{
	for (const double second_index : {0.0, 9000.0}) {
		ImaginedSearch search;
		search.members = 3000;
		search.matches = 5;
		search.second_index = second_index;
		search.situation.exact_only = true;
		Chooser chooser({10, 0, 0, search.rows, search.pages(), search.rows, search.rows, 3000, 3000, 1}, search);
		chooser.begin(search.situation, 0);
		double read = 0;
		while (read < 3000 && chooser.lets_measure(read * search.situation.table.fetch))
			read += 64;
		EXPECT_TRUE(chooser.reads_in_order());
		EXPECT_GT(read, 64);
		EXPECT_EQ(search.members, second_index > 0 ? 5 : 3000);
		EXPECT_LT(read, second_index > 0 ? 1000 : 2500);
	}
}

TEST(Chooser, LetsAWalkEndThatHasNearlyReachedItsBound)
{
	for (const double progress : {0.0, 0.1, 0.9}) {
		ImaginedSearch search;
		search.members = search.matches = 20000;
		search.situation.narrowed = true;
		Chooser chooser({10, 0, 0, search.rows, search.pages(), search.rows, 50, 20000, 20000, 1}, search);
		chooser.begin(search.situation, 0);
		EXPECT_EQ(chooser.lets_walk(4e6, 0, progress), progress > 0.5) << progress;
	}
}

TEST(Chooser, CostsASmallFactorWhateverTheEstimates)
{
	constexpr int kSearches = 20000;
	constexpr double kStatement = 200e3; /* what any statement costs */
	std::mt19937 random(7);
	const auto up_to = [&](double most) { return std::pow(most, static_cast<double>(random()) / std::mt19937::max()); };
	double sum = 0;
	int over_three = 0;
	for (int i = 0; i < kSearches; i++) {
		ImaginedSearch search;
		search.random.seed(i);
		search.situation.index = i % 3 == 0 ? kCopyCosts : i % 3 == 1 ? kListCosts : kPostingCosts;
		search.rows = 1000 * up_to(1e4);
		search.matches = up_to(search.rows);
		if (random() % 3 > 0)
			search.members = search.matches * (random() % 2 == 0 ? 1 : up_to(search.rows / search.matches));
		search.hidden = random() % 3 == 0 ? up_to(search.rows) : 0;
		search.density = random() % 3 == 0 ? up_to(100) : 1;
		search.error = up_to(1e8) / 1e4;
		search.run();
		const double regret = (search.work + kStatement) / (search.least_work() + kStatement);
		ASSERT_LT(regret, 10) << "search " << i << ": " << search.matches << " of " << search.members << " of "
							  << search.rows << " rows match behind " << search.hidden << ", estimated " << search.error
							  << " times";
		over_three += regret > 3;
		sum += regret;
	}
	EXPECT_LT(over_three, kSearches / 50);
	EXPECT_LT(sum / kSearches, 1.4);
}

TEST(Chooser, WastesNothingOnAnEasySearch)
{
	for (const double matches : {50.0, 50000.0}) {
		ImaginedSearch search;
		search.members = search.matches = matches;
		search.run();
		EXPECT_EQ(search.strategies, Strategies{matches < 100 ? Strategy::kExact : Strategy::kLazy});
		EXPECT_NEAR(search.work / search.least_work(), 1, 1e-6);
	}
}

TEST(Chooser, ShrinksABitmapIfMostMembersFail)
{
	for (const double second_index : {20000.0, 900000.0}) {
		ImaginedSearch search;
		search.rows = 1e6;
		search.members = 8000;
		search.matches = 10;
		search.second_index = second_index;
		const double without = search.least_work();
		search.run();
		EXPECT_EQ(search.members, second_index < 1e5 ? 10 : 8000);
		EXPECT_LT(search.work, without * (second_index < 1e5 ? 1 : 2.5));
	}
}

TEST(Chooser, TakesNotAllMembersOfAPartialBitmapForMatches)
{
	ImaginedSearch search;
	search.rows = 300000;
	search.members = 2000;
	search.matches = 20;
	search.second_index = 200000;
	search.situation.index = kPostingCosts;
	search.situation.index.distance = 20000;
	search.situation.narrowed = true;
	Chooser chooser({10, 0, 0, search.rows, search.pages(), search.rows, search.rows, 20, 20, 1}, search);
	chooser.begin(search.situation, 0);
	EXPECT_TRUE(search.is_listed);
	EXPECT_LT(chooser.known().matches, 500);
}

TEST(Chooser, ListsNoBitmapOfAllRowsBesideAShortWalk)
{
	ImaginedSearch search;
	search.rows = search.members = 300000;
	search.matches = 40;
	search.hidden = 3500;
	search.density = 1000;
	search.run();
	EXPECT_EQ(search.strategies, Strategies{Strategy::kLazy});
	EXPECT_FALSE(search.is_listed);
}

TEST(Chooser, WalksPastRejectedNearestRows)
{
	ImaginedSearch search;
	search.hidden = 2000;
	search.run();
	EXPECT_EQ(search.strategies, Strategies{Strategy::kLazy});
}

TEST(Chooser, WalksAmongManyFarMatches)
{
	ImaginedSearch search;
	search.rows = 5e6;
	search.hidden = search.matches = 2e6;
	search.situation.index.among = 20e6;
	search.run();
	EXPECT_EQ(search.strategies, (Strategies{Strategy::kLazy, Strategy::kAmong}));
	EXPECT_LT(search.work, search.situation.index.among);
}

TEST(Chooser, NeverWalksIfThatMissesRows)
{
	for (const double members : {-1.0, 60000.0}) {
		ImaginedSearch search;
		search.members = members;
		search.situation.exact_only = true;
		search.situation.forced = static_cast<int>(Strategy::kLazy);
		search.run();
		EXPECT_EQ(search.strategies, Strategies{members < 0 ? Strategy::kTable : Strategy::kExact});
	}
}

TEST(Chooser, KeepsAForcedStrategy)
{
	for (const Strategy forced :
		 {Strategy::kLazy, Strategy::kSteered, Strategy::kAmong, Strategy::kExact, Strategy::kTable}) {
		ImaginedSearch search;
		search.members = search.matches = 30;
		search.situation.index.among = 20e6;
		search.situation.forced = static_cast<int>(forced);
		search.run();
		EXPECT_EQ(search.strategies, Strategies{forced});
	}
}

} /* namespace */
} /* namespace vecext::search */
