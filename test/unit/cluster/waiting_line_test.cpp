/*
 * waiting_line_test.cpp: those who wait are served in order, and passed by for a while
 * at most.
 */
#include "base/scheduling/waiting_line.h"

#include <gtest/gtest.h>

#include <memory>
#include <thread>
#include <vector>

namespace vecext::scheduling {
namespace {

const WaitingLine::Time kStart = WaitingLine::Time() + std::chrono::hours(1);
constexpr auto kLittle = std::chrono::microseconds(1);

TEST(WaitingLine, NobodyIsPassedByForLong)
{
	WaitingLine line;
	EXPECT_TRUE(line.lets_pass(kStart));
	auto first = std::make_unique<WaitingLine::Place>(&line, kStart);
	const WaitingLine::Place second(&line, kStart + WaitingLine::kMostPassedBy);
	EXPECT_TRUE(line.lets_pass(kStart + WaitingLine::kMostPassedBy - kLittle));
	EXPECT_FALSE(line.lets_pass(kStart + WaitingLine::kMostPassedBy));
	EXPECT_TRUE(first->is_first());
	EXPECT_FALSE(second.is_first());
	first.reset();
	EXPECT_TRUE(second.is_first());
	EXPECT_TRUE(line.lets_pass(kStart + WaitingLine::kMostPassedBy));
}

/* Two things become free before the first in line wakes up: the second gets one, too. */
TEST(WaitingLine, WhoLeavesCallsTheNext)
{
	std::mutex mutex;
	WaitingLine line;
	int waiting = 0, available = 0;
	const auto take = [&] {
		std::unique_lock lock(mutex);
		WaitingLine::Place place(&line, kStart);
		waiting++;
		while (!place.is_first() || available == 0)
			place.wait(lock, WaitingLine::Time::max());
		available--;
	};
	std::vector<std::jthread> threads;
	for (int i = 0; i < 3; i++)
		threads.emplace_back(take);
	for (bool all_wait = false; !all_wait; std::this_thread::yield()) {
		const std::lock_guard lock(mutex);
		all_wait = waiting == 3;
	}
	const std::lock_guard lock(mutex);
	available = 3;
	line.call_first();
	line.call_first();
	line.call_first();
}

} /* namespace */
} /* namespace vecext::scheduling */
