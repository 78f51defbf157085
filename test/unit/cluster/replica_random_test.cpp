/*
 * replica_random_test.cpp: random schedules of faults against the real replica::Machine. A seed that
 * fails prints its script, which can be saved in data/replica.
 */
#include <gtest/gtest.h>

#include <cstdlib>
#include <random>

#include "replica_script.h"

namespace vecext::replica::simulation {
namespace {

class Schedule {
public:
	Schedule(unsigned seed, Mistake mistake) : random_(seed), peers_(2 + below(3)) { world.mistake = mistake; }

	/* Returns what went wrong, or "". */
	std::string run()
	{
		constexpr int steps = 460;
		const std::vector<const Choice *> lots = draw_lots();
		try {
			take({verb_named("peers"), {peers_, below(4) == 0 ? 2 : 1, below(4) == 0 ? peers_ : 0}});
			for (int i = 0; i < steps; i++) {
				const Choice &choice = *lots[below(lots.size())];
				take({choice.verb, (this->*choice.numbers)()});
			}
			take({verb_named("settle")});
		} catch (const std::logic_error &error) {
			return error.what();
		}
		return "";
	}

	std::string script() const
	{
		std::string text;
		for (size_t i = 0; i < steps_.size(); i++)
			text += steps_[i].text() + (i % 8 == 7 ? "\n" : "; ");
		return text;
	}

	World world;

private:
	struct Choice {
		const Verb *verb;
		Numbers (Schedule::*numbers)();
		int fewest_lots, most_lots;
	};

	/* Each schedule has its own mix, since some faults hide others (Groce et al., Swarm Testing, 2012). */
	std::vector<const Choice *> draw_lots()
	{
		static const Choice choices[] = {
			{verb_named("update"), &Schedule::any_write, 8, 30},
			{verb_named("begin-update"), &Schedule::any_write, 0, 3},
			{verb_named("end-update"), &Schedule::any_leader, 2, 4},
			{verb_named("doubt-update"), &Schedule::any_peer, 1, 3},
			{verb_named("read"), &Schedule::any_leader, 0, 5},
			{verb_named("want"), &Schedule::any_leader, 0, 5},
			{verb_named("takeover"), &Schedule::any_peer, 0, 6},
			{verb_named("resign"), &Schedule::any_leader, 0, 1},
			{verb_named("give-up"), &Schedule::any_two_peers, 0, 8},
			{verb_named("hold"), &Schedule::any_leader, 0, 2},
			{verb_named("take-cut"), &Schedule::any_leader, 6, 10},
			{verb_named("confirm-cut"), &Schedule::any_leader, 2, 4},
			{verb_named("step"), &Schedule::any_call, 5, 40},
			{verb_named("call"), &Schedule::any_call, 30, 60},
			{verb_named("refuse"), &Schedule::any_call, 0, 4},
			{verb_named("silence"), &Schedule::any_call, 0, 3},
			{verb_named("busy"), &Schedule::any_call, 0, 4},
			{verb_named("full"), &Schedule::any_call, 0, 1},
			{verb_named("deliver-late"), &Schedule::any_late_request, 0, 10},
			{verb_named("cut"), &Schedule::any_link, 0, 3},
			{verb_named("heal"), &Schedule::any_peer, 1, 3},
			{verb_named("see"), &Schedule::any_peer, 2, 20},
			{verb_named("commit"), &Schedule::any_proposer, 5, 20},
			{verb_named("time-out"), &Schedule::any_proposer, 0, 4},
			{verb_named("commit-late"), &Schedule::any_peer, 0, 6},
			{verb_named("activate"), &Schedule::any_peer, 0, 2},
			{verb_named("stop"), &Schedule::any_peer, 0, 4},
			{verb_named("start"), &Schedule::any_peer, 4, 20},
			{verb_named("prune"), &Schedule::any_pruning, 0, 3},
			{verb_named("wait"), &Schedule::any_time, 8, 16},
			{verb_named("move"), &Schedule::any_transfer, 0, 2},
			{verb_named("replicate"), &Schedule::any_transfer, 0, 3},
			{verb_named("abort"), &Schedule::any_peer, 0, 1},
			{verb_named("drop"), &Schedule::any_peer, 0, 1},
			{verb_named("drop-leaving"), &Schedule::any_peer, 0, 4},
			{verb_named("restart-transfer"), &Schedule::any_transfer, 0, 1},
		};
		/* These stop most updates, so only one schedule in four has them. */
		static const Choice mishaps[] = {
			{verb_named("claim"), &Schedule::any_peer, 0, 2},
			{verb_named("destroy"), &Schedule::any_peer, 0, 2},
			{verb_named("remove-by-force"), &Schedule::any_peer, 1, 6},
			{verb_named("back-up"), &Schedule::any_peer, 1, 4},
			{verb_named("restore"), &Schedule::any_peer, 0, 4},
		};
		std::vector<const Choice *> lots;
		const auto draw = [&](const Choice &choice) {
			lots.insert(lots.end(), choice.fewest_lots + below(choice.most_lots - choice.fewest_lots + 1), &choice);
		};
		std::ranges::for_each(choices, draw);
		if (below(4) == 0)
			std::ranges::for_each(mishaps, draw);
		return lots;
	}

	int below(size_t limit) { return static_cast<int>(random_() % limit); }
	void take(const ScriptStep &step) { steps_.emplace_back(step).take(world); }

	template <class Test> Numbers any_peer_that(const Test &test)
	{
		int id = any_peer()[0];
		for (int tries = 0; tries < peers_ && !test(world.peers[id]); tries++)
			id = id % peers_ + 1;
		return {id};
	}

	Numbers any_leader()
	{
		return any_peer_that(
			[](const World::Peer &peer) { return peer.machine && peer.machine->role() >= Role::kSettling; });
	}

	Numbers any_proposer()
	{
		return any_peer_that([](const World::Peer &peer) { return peer.proposal.has_value(); });
	}

	Numbers any_call()
	{
		if (world.flights.empty())
			return {};
		const World::Flight &flight = *std::next(world.flights.begin(), below(world.flights.size()));
		return {static_cast<int>(flight.from), static_cast<int>(flight.call.peer)};
	}

	Numbers any_link()
	{
		const int from = any_peer()[0], to = any_peer()[0];
		return {from, to == from ? 0 : to};
	}

	Numbers any_peer() { return {1 + below(peers_)}; }
	Numbers any_two_peers() { return {any_peer()[0], any_peer()[0]}; }
	Numbers any_write() { return {any_leader()[0], below(kRows), below(5) == 0 ? 0 : ++values_}; }
	Numbers any_late_request() { return {std::max(0, static_cast<int>(world.late.size()) - 1 - below(6))}; }
	Numbers any_pruning() { return {any_peer()[0], below(10)}; }
	Numbers any_transfer() { return {any_peer()[0], any_peer()[0], below(3)}; }
	Numbers any_time() { return {below(1500)}; }

	std::mt19937 random_;
	const int peers_;
	int values_ = 0;
	std::vector<ScriptStep> steps_;
};

class ReplicaSchedules : public testing::TestWithParam<unsigned> {};

constexpr unsigned kScheduleParts = 20;

TEST_P(ReplicaSchedules, LoseNothing)
{
	const char *scale = std::getenv("VECEXT_TEST_SCALE");
	const unsigned seeds = scale && std::string(scale) != "1" ? 1'000'000 : 10'000;
	size_t schedules = 0, writes = 0, reads = 0, takeovers = 0, copies = 0, moves = 0, early = 0, cuts = 0;
	for (unsigned seed = GetParam(); seed < seeds; seed += kScheduleParts, schedules++) {
		Schedule schedule(seed, Mistake::kNone);
		ASSERT_EQ(schedule.run(), "") << "seed " << seed << ":\n" << schedule.script();
		const World &world = schedule.world;
		writes += world.safe.size();
		reads += world.answered_reads;
		early += world.early_failovers;
		cuts += world.confirmed_cuts.size();
		moves += std::ranges::any_of(world.placements,
									 [](const auto &one) { return !one.transfers.empty() && !one.leaving.empty(); });
		takeovers += world.placements.back().epoch - 1;
		copies += std::ranges::any_of(world.placements, [](const auto &one) { return !one.full_copies.empty(); });
	}
	EXPECT_GT(writes, 10 * schedules);
	EXPECT_GT(reads, schedules);
	EXPECT_GT(takeovers, schedules);
	EXPECT_GT(copies, schedules / 10);
	EXPECT_GT(moves, schedules / 10);
	EXPECT_GT(early, schedules / 10);
	EXPECT_GT(cuts, schedules / 10);
}

INSTANTIATE_TEST_SUITE_P(Part, ReplicaSchedules, testing::Range(0U, kScheduleParts));

void expect_found(Mistake mistake)
{
	for (unsigned seed = 0; seed < 10'000; seed++) {
		Schedule schedule(seed, mistake);
		const std::string problem = schedule.run();
		if (problem.empty())
			continue;
		World again;
		again.mistake = mistake;
		std::istringstream script(schedule.script());
		EXPECT_TRUE(run_script(script, again).ends_with(problem)) << "the script does not repeat: " << problem;
		return;
	}
	ADD_FAILURE() << "no schedule found the mistake";
}

TEST(ReplicaMistakes, AnsweringWithoutAMemberIsFound)
{
	expect_found(Mistake::kForgedReplies);
}

TEST(ReplicaMistakes, CommittingWithoutComparingIsFound)
{
	expect_found(Mistake::kBlindCommits);
}

TEST(ReplicaMistakes, ForgettingAPromiseIsFound)
{
	expect_found(Mistake::kForgetPromises);
}

TEST(ReplicaMistakes, ForgettingTheBacklogIsFound)
{
	expect_found(Mistake::kForgetBacklog);
}

TEST(ReplicaMistakes, AnsweringFromAReplacedTableIsFound)
{
	expect_found(Mistake::kAnyTable);
}

TEST(ReplicaMistakes, EmptyingAnActiveTargetIsFound)
{
	expect_found(Mistake::kEmptiedTarget);
}

TEST(ReplicaMistakes, TrustingAnOlderDiskIsFound)
{
	expect_found(Mistake::kTrustedCopy);
}

TEST(ReplicaMistakes, ABackupWithoutConfirmationIsFound)
{
	expect_found(Mistake::kUnconfirmedCut);
}

TEST(ReplicaMistakes, ReadingWithoutConfirmationIsFound)
{
	expect_found(Mistake::kUnconfirmedReads);
}

} /* namespace */
} /* namespace vecext::replica::simulation */
