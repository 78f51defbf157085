/*
 * replica_test.cpp: the scripts of data/replica, and the small parts of a replica's machine.
 */
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "replica_script.h"

namespace vecext::replica {
namespace {

TEST(ReplicaScripts, Pass)
{
	size_t scripts = 0;
	for (const auto &file : std::filesystem::directory_iterator(VECEXT_TEST_DATA "/replica")) {
		simulation::World world;
		std::ifstream script(file.path());
		EXPECT_EQ(run_script(script, world), "") << file.path();
		scripts += world.peers.empty() ? 0 : 1;
	}
	EXPECT_GE(scripts, 12U);
}

TEST(ReplicaMachine, ALeaderGetsBackWhatItsDatabaseLost)
{
	simulation::World world;
	world.found(2, 1, 0);
	world.run(1);
	const simulation::MemoryStorage backup = world.peers[1].disk;
	whole_update(world, {1, 0, 7});
	world.run(1);
	ASSERT_EQ(std::exchange(world.safe, {}).size(), 1U);
	world.peers[1].disk = backup;
	world.tell(1, [](Machine &machine) { machine.doubt_storage(); });
	world.settle();
	EXPECT_EQ(world.placements.back().epoch, 2U);
	EXPECT_EQ(world.peers[1].disk.rows[0], 7);
}

TEST(ReplicaHistory, FindsWhereTwoPart)
{
	History deposed{{}, {{1, 4}, {2, 9}}}, leader{{}, {{1, 4}, {2, 7}, {4, 20}}};
	EXPECT_EQ(common_position(deposed, leader), (Position{2, 7}));
	EXPECT_EQ(common_position({}, leader), Position{});
	EXPECT_EQ(common_position({{}, {{1, 3}, {3, 5}}}, leader), (Position{1, 3}));
	leader.forget_through(7);
	EXPECT_EQ(common_position(leader, deposed), (Position{2, 7}));
	deposed.forget_through(8);
	EXPECT_EQ(common_position(leader, deposed), std::nullopt);
	EXPECT_EQ(common_position({}, leader), std::nullopt);
}

TEST(ReplicaOutbox, LimitsCallsAndItself)
{
	const Bytes megabyte = std::make_shared<const std::string>(1 << 20, 'x');
	Outbox outbox;
	uint64_t last = 10;
	while (!outbox.is_full())
		outbox.add({{1, ++last}, megabyte});
	EXPECT_EQ(last, 74U);
	EXPECT_EQ(outbox.after(9).size(), 0U);
	EXPECT_EQ(outbox.after(10).size(), 16U);
	EXPECT_EQ(outbox.after(72).size(), 2U);
	outbox.add({{1, last + 2}, megabyte});
	EXPECT_FALSE(outbox.is_full());
	EXPECT_EQ(outbox.after(last).size(), 0U);
}

TEST(ReplicaRepairPace, EndsARepairThatUpdatesOutrun)
{
	RepairPace pace;
	int steps = 0, steps_with_updates = 0;
	for (int64_t backlog = 1000; backlog > 0 && steps < 1000; steps++) {
		pace.note_step({.backlog = static_cast<uint64_t>(backlog)});
		steps_with_updates += pace.holds_updates() ? 0 : 1;
		backlog += pace.holds_updates() ? -100 : 100;
	}
	EXPECT_LT(steps, 60);
	EXPECT_GT(3 * steps_with_updates, steps);
}

} /* namespace */
} /* namespace vecext::replica */
