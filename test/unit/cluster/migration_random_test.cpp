/*
 * migration_random_test.cpp: random schedules of reshardings and promotions (migration_world.h).
 */
#include <gtest/gtest.h>

#include <cstdlib>

#include "migration_world.h"

namespace vecext::resharding::simulation {
namespace {

/* Returns what went wrong, or "". */
std::string problem_of(MigrationWorld &world)
{
	try {
		world.run();
	} catch (const std::logic_error &error) {
		return error.what();
	}
	return "";
}

TEST(MigrationSchedules, LoseNothingAndShowNothingTwice)
{
	const char *scale = std::getenv("VECEXT_TEST_SCALE");
	const unsigned seeds = scale && std::string(scale) != "1" ? 20'000 : 200;
	size_t switches = 0, aborts = 0, reads = 0, rerouted = 0;
	for (unsigned seed = 0; seed < seeds; seed++) {
		MigrationWorld world(seed, Mistake::kNone);
		ASSERT_EQ(problem_of(world), "") << "seed " << seed;
		switches += world.switches;
		aborts += world.aborts;
		reads += world.reads;
		rerouted += world.rerouted;
	}
	EXPECT_GT(switches, seeds / 2);
	EXPECT_GT(aborts, seeds / 4);
	EXPECT_GT(reads, 10 * seeds);
	EXPECT_GT(rerouted, seeds);
}

class MigrationMistakes : public testing::TestWithParam<Mistake> {};

TEST_P(MigrationMistakes, AreFound)
{
	for (unsigned seed = 0; seed < 2000; seed++)
		if (MigrationWorld world(seed, GetParam()); !problem_of(world).empty())
			return;
	ADD_FAILURE() << "no schedule found the mistake";
}

INSTANTIATE_TEST_SUITE_P(EachRule, MigrationMistakes,
						 testing::Values(Mistake::kNoFence, Mistake::kEarlyDrain, Mistake::kSkippedJournal,
										 Mistake::kNoBarrier, Mistake::kReadsInPause));

} /* namespace */
} /* namespace vecext::resharding::simulation */
