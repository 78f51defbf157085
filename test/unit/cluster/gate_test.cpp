/*
 * gate_test.cpp: as many workers look for requests as the gate is wide; those whose
 * requests take long are replaced.
 */
#include "base/scheduling/gate.h"

#include <gtest/gtest.h>

#include <future>
#include <thread>

namespace vecext::scheduling {
namespace {

constexpr auto kShort = std::chrono::milliseconds(50), kEnough = std::chrono::milliseconds(20'000);

std::future<bool> entering(Gate &gate, unsigned worker)
{
	return std::async(std::launch::async, [&gate, worker] { return gate.enter(worker); });
}

TEST(Gate, LetsInAsManyAsItIsWide)
{
	Gate gate(3, 2);
	EXPECT_TRUE(gate.enter(0));
	EXPECT_TRUE(gate.enter(1));
	std::future<bool> third = entering(gate, 2);
	EXPECT_EQ(third.wait_for(kShort), std::future_status::timeout);
	gate.close();
	EXPECT_EQ(third.wait_for(kEnough), std::future_status::ready);
	EXPECT_FALSE(third.get());
}

TEST(Gate, AnotherTakesThePlaceOfASlowOne)
{
	Gate gate(2, 1);
	EXPECT_TRUE(gate.enter(0));
	std::future<bool> second = entering(gate, 1);
	gate.begin(0);
	EXPECT_EQ(second.wait_for(kEnough), std::future_status::ready);
	EXPECT_TRUE(second.get());
	gate.end(0);
	std::future<bool> first = entering(gate, 0);
	EXPECT_EQ(first.wait_for(kShort), std::future_status::timeout);
	gate.begin(1);
	EXPECT_EQ(first.wait_for(kEnough), std::future_status::ready);
	EXPECT_TRUE(first.get());
	gate.end(1);
	gate.close();
}

TEST(Gate, AnotherTakesThePlaceOfOneThatStepsOut)
{
	Gate gate(2, 1);
	EXPECT_TRUE(gate.enter(0));
	gate.begin(0);
	gate.step_out(0);
	gate.step_out(0); /* does nothing more */
	EXPECT_TRUE(gate.enter(1));
	gate.end(0);
	std::future<bool> first = entering(gate, 0);
	EXPECT_EQ(first.wait_for(kShort), std::future_status::timeout);
	gate.begin(1);
	gate.step_out(1);
	EXPECT_EQ(first.wait_for(kEnough), std::future_status::ready);
	EXPECT_TRUE(first.get());
	gate.close();
}

TEST(Gate, StandsOpenWhereManyAreSlow)
{
	Gate gate(19, 1);
	for (unsigned worker = 0; worker < 16; worker++) {
		EXPECT_TRUE(gate.enter(worker));
		if (worker < 15)
			gate.begin(worker); /* and does not end */
	}
	/* None of these has a request, which would make it slow. They wait before the gate
	 * opens, which is for a second. */
	std::future<bool> idle[] = {entering(gate, 16), entering(gate, 17), entering(gate, 18)};
	EXPECT_EQ(idle[2].wait_for(kShort), std::future_status::timeout);
	gate.begin(15);
	for (std::future<bool> &worker : idle)
		EXPECT_EQ(worker.wait_for(kEnough), std::future_status::ready);
	gate.close();
}

TEST(Gate, AllWaitingOnesLeaveWhenItIsClosed)
{
	Gate gate(4, 1);
	EXPECT_TRUE(gate.enter(0));
	std::future<bool> waiting[] = {entering(gate, 1), entering(gate, 2), entering(gate, 3)};
	gate.close();
	for (std::future<bool> &worker : waiting) {
		EXPECT_EQ(worker.wait_for(kEnough), std::future_status::ready);
		EXPECT_FALSE(worker.get());
	}
	EXPECT_FALSE(gate.enter(0));
}

} /* namespace */
} /* namespace vecext::scheduling */
