/*
 * strategy_choice_test.cpp: how a filtered search chooses its strategy, on an imagined table of a
 * million rows whose true numbers may differ from the planner's.
 */
#include <cmath>

#include <gtest/gtest.h>

#include "search/run/strategy_choice.h"

namespace vecext::search {

namespace {

constexpr double kTableRows = 1e6;

/* Matches are spread evenly over the nodes that are drawn. */
struct ImaginedTable final : Probes {
	double matching = 0, in_range = -1; /* shares */
	int bitmaps_made = 0;
	SampleCounts drawn = {};

	double make_bitmap() override
	{
		bitmaps_made++;
		return matching * kTableRows;
	}
	SampleCounts draw(uint32_t tries, double share) override
	{
		while (tries-- > 0 && drawn.matches < kSampleMatches && !are_far_fewer(drawn.matches, drawn.nodes * share))
			drawn.matches = static_cast<uint32_t>(++drawn.nodes * matching);
		return drawn;
	}
	double share_in_range() override { return in_range; }
};

class StrategyChoice : public testing::Test {
protected:
	/* The shares of rows that match: as the planner believes, and in truth. */
	void given(double estimated, double real)
	{
		table = {};
		table.matching = real;
		choice = {};
		choice.estimates.rows = choice.estimates.nodes = choice.estimates.reach = kTableRows;
		choice.estimates.matches = estimated * kTableRows;
		choice.estimates.members = situation.has_bitmap ? choice.estimates.matches : -1;
	}
	Strategy begin(uint32_t sought = 10)
	{
		choice = choose_strategy(situation, choose_effort(situation, choice, sought), table);
		return choice.strategy;
	}
	Strategy after(const Attempt &attempt)
	{
		choice = choose_again(situation, choice, attempt, table);
		return choice.strategy;
	}
	static Attempt given_up(uint32_t found, uint32_t met)
	{
		return {.ended = false, .found = found, .met = met, .within = met};
	}

	Situation situation = {
		.costs = search_costs(512, 1, 1),
		.pages = kTableRows / 14,
		.filtered = true,
		.has_bitmap = true,
		.has_copy = false,
		.ranged = false,
		.range_ends_walk = false,
		.exact_only = false,
		.rows_returned = false,
		.forced = kChooseStrategy,
		.least_ef = 40,
		.planned_ef = 1000,
		.look_ahead = 1,
	};
	Choice choice = {};
	ImaginedTable table;
};

TEST_F(StrategyChoice, WithoutAFilterTheGraphIsSearchedUnlessMostRowsAreSought)
{
	situation.filtered = situation.has_bitmap = false;
	given(1, 1);
	EXPECT_EQ(begin(), Strategy::kGraph);
	EXPECT_EQ(choice.ef, 40u);
	EXPECT_TRUE(std::isinf(effort_limit(situation, choice)));
	EXPECT_EQ(begin(500'000), Strategy::kTable);
}

TEST_F(StrategyChoice, ALaterBatchReadsASmallTable)
{
	situation.filtered = situation.has_bitmap = false;
	situation.pages = 100;
	given(1, 1);
	choice.estimates.rows = choice.estimates.nodes = choice.estimates.reach = choice.estimates.matches = 1000;
	EXPECT_EQ(begin(600), Strategy::kGraph);
	situation.rows_returned = true;
	EXPECT_EQ(begin(600), Strategy::kTable);
}

TEST_F(StrategyChoice, AWalkResumesUntilReadingTheTableIsCheaper)
{
	situation.filtered = situation.has_bitmap = false;
	given(1, 1);
	ASSERT_EQ(begin(), Strategy::kGraph);
	EXPECT_TRUE(resuming_pays(situation, choice, 15));
	EXPECT_FALSE(resuming_pays(situation, choice, 500'000));
}

TEST_F(StrategyChoice, WithACopyMoreMatchesAreWorthABitmapOfAllOfThem)
{
	situation.has_copy = true;
	situation.costs = with_copy(search_costs(3072, 1, 1), 768, 65000);
	given(0.1, 0.1);
	EXPECT_EQ(begin(), Strategy::kLazy);
	given(0.006, 0.006);
	EXPECT_EQ(begin(), Strategy::kExact);
	situation.costs.exact_pages = 1000; /* the bitmap would be lossy */
	given(0.006, 0.006);
	EXPECT_NE(begin(), Strategy::kExact);
}

TEST_F(StrategyChoice, AWalkTooLongForTheCopyHasTheBudgetOfPages)
{
	situation.has_bitmap = false;
	given(0.01, 0.01);
	ASSERT_EQ(begin(100), Strategy::kLazy);
	const double on_pages = effort_limit(situation, choice);
	situation.costs = with_copy(situation.costs, 128, 65000);
	EXPECT_EQ(effort_limit(situation, choice), on_pages);
}

TEST_F(StrategyChoice, ManyMatchesNeedNoProbe)
{
	given(0.5, 0.5);
	EXPECT_EQ(begin(), Strategy::kLazy);
	EXPECT_EQ(table.bitmaps_made, 0);
	EXPECT_EQ(table.drawn.nodes, 0u);
}

TEST_F(StrategyChoice, FewerMatchesAreSteeredToAndTheFewestAreAllMeasured)
{
	given(0.018, 0.018);
	EXPECT_EQ(begin(), Strategy::kSteered);
	given(1e-5, 1e-5);
	EXPECT_EQ(begin(), Strategy::kExact);
	situation.has_bitmap = false;
	given(1e-5, 1e-5);
	EXPECT_EQ(begin(), Strategy::kTable);
}

TEST_F(StrategyChoice, TheBitmapIsMadeOnceAndItsCountBeatsTheEstimate)
{
	given(1e-5, 0.2);
	EXPECT_EQ(begin(), Strategy::kSteered);
	EXPECT_EQ(begin(100), Strategy::kSteered);
	EXPECT_EQ(table.bitmaps_made, 1);
}

TEST_F(StrategyChoice, ASampleSavesALargeBitmap)
{
	given(0.005, 0.5);
	EXPECT_EQ(begin(), Strategy::kLazy);
	EXPECT_EQ(table.bitmaps_made, 0);
	EXPECT_DOUBLE_EQ(choice.estimates.matches, kTableRows / 2);
}

TEST_F(StrategyChoice, ThinMatchesAndLaterBatchesRaiseTheEffort)
{
	given(0.5, 0.5);
	EXPECT_EQ(choose_effort(situation, choice, 100).wanted, 200u);
	situation.look_ahead = 4;
	EXPECT_EQ(choose_effort(situation, choice, 100).ef, 400u);
	given(1e-4, 1e-4);
	EXPECT_EQ(choose_effort(situation, choice, 100).wanted, 600u);
	EXPECT_EQ(choose_effort(situation, choice, kMaxSought).wanted, kMaxSought);
}

TEST_F(StrategyChoice, MatchesThatLieElsewhereAreWalkedAmongAndThenAllMeasured)
{
	given(0.5, 0.5);
	begin();
	EXPECT_EQ(after(given_up(0, 100)), Strategy::kAmong);
	EXPECT_EQ(after(given_up(0, 10'000)), Strategy::kExact);
}

TEST_F(StrategyChoice, MatchesThatDoNotExistAreNotWalkedAmong)
{
	given(0.5, 1e-6);
	begin();
	EXPECT_EQ(after(given_up(0, 100)), Strategy::kExact);
}

TEST_F(StrategyChoice, AWalkIsRepeatedWithMorePatienceThreeTimesAtMost)
{
	given(0.5, 0.5);
	begin();
	const double first_limit = effort_limit(situation, choice);
	for (int i = 0; i < 3; i++)
		EXPECT_EQ(after(given_up(5, 100)), Strategy::kLazy);
	EXPECT_GT(effort_limit(situation, choice), first_limit);
	EXPECT_EQ(after(given_up(5, 100)), Strategy::kAmong);
}

TEST_F(StrategyChoice, AfterAWalkRanOutOfRowsAllBatchesAreExact)
{
	given(0.5, 0.5);
	begin();
	EXPECT_EQ(after({.ended = true, .found = 3, .met = 100, .within = 100}), Strategy::kExact);
	situation.rows_returned = true;
	EXPECT_EQ(begin(100), Strategy::kExact);
}

TEST_F(StrategyChoice, ARangeThatTurnsOutWideIsReadFromTheTable)
{
	situation.ranged = situation.range_ends_walk = true;
	situation.has_bitmap = false;
	given(0.005, 0.9);
	choice.estimates.reach = choice.estimates.matches;
	table.in_range = 0.9;
	EXPECT_EQ(begin(kMaxSought), Strategy::kLazy);
	EXPECT_EQ(after(given_up(20'000, 20'000)), Strategy::kTable);
	EXPECT_DOUBLE_EQ(choice.estimates.reach, 0.9 * kTableRows);
}

TEST_F(StrategyChoice, AForcedStrategyIsTakenOnlyWhereItCanBeRight)
{
	situation.forced = static_cast<int>(Strategy::kSteered);
	given(0.5, 0.5);
	EXPECT_EQ(begin(), Strategy::kSteered);
	EXPECT_TRUE(std::isinf(effort_limit(situation, choice)));
	situation.exact_only = true;
	EXPECT_EQ(begin(), Strategy::kExact);
	situation.exact_only = situation.has_bitmap = false;
	given(0.5, 0.5);
	EXPECT_EQ(begin(), Strategy::kLazy);
}

} /* namespace */

} /* namespace vecext::search */
