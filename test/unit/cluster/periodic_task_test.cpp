/*
 * periodic_task_test.cpp: when the steps of a PeriodicTask run. failures_test.cpp covers what it logs.
 */
#include "base/scheduling/periodic_task.h"

#include <gtest/gtest.h>

#include <fstream>
#include <future>
#include <stdexcept>

namespace vecext::scheduling {
namespace {

class PeriodicTasks : public testing::Test {
protected:
	static constexpr std::chrono::milliseconds kShort{1};
	static constexpr std::chrono::minutes kLong{1};

	bool is_signalled() { return signalled.wait_for(kLong) == std::future_status::ready; }

	std::promise<void> signal;
	std::future<void> signalled = signal.get_future();
	std::atomic<int> steps = 0;
	PeriodicTask task;
};

TEST_F(PeriodicTasks, GoOnAfterFailures)
{
	task.start({"test", kShort, logging::Failures::kExpected}, [this] {
		if (++steps == 3)
			signal.set_value();
		throw std::runtime_error("the reason");
	});
	EXPECT_TRUE(is_signalled());
}

TEST_F(PeriodicTasks, NameTheirThread)
{
	std::string name;
	task.start({"a name that is too long", kLong},
			   [&] { std::getline(std::ifstream("/proc/thread-self/comm"), name); });
	task.wake_and_wait(kLong);
	task.stop();
	EXPECT_EQ(name, "a name that is ");
}

TEST_F(PeriodicTasks, RunOnceForEachWakeUntilTheyStop)
{
	task.start({"test", PeriodicTask::kUntilWoken}, [this] { steps++; });
	for (int wakes = 1; wakes <= 3; wakes++) {
		task.wake_and_wait(kLong);
		EXPECT_EQ(steps, wakes);
	}
	task.stop();
	task.wake_and_wait(kLong);
	EXPECT_EQ(steps, 3);
}

TEST_F(PeriodicTasks, KeepAWakeThatComesDuringAStep)
{
	task.start({"test", PeriodicTask::kUntilWoken}, [this] {
		if (++steps == 1)
			task.wake();
		else
			signal.set_value();
	});
	task.wake();
	EXPECT_TRUE(is_signalled());
}

TEST_F(PeriodicTasks, TakeAnotherPauseOnceEvenAfterAFailure)
{
	task.start({"test", PeriodicTask::kUntilWoken, logging::Failures::kExpected}, [this] {
		if (++steps > 1)
			return signal.set_value();
		task.set_next_pause(kShort);
		throw std::runtime_error("the reason");
	});
	task.wake();
	ASSERT_TRUE(is_signalled());
	std::this_thread::sleep_for(20 * kShort); /* time for a wrong third step */
	EXPECT_EQ(steps, 2);
}

TEST_F(PeriodicTasks, SleepThroughAWakeButNotThroughTheStop)
{
	const auto began = std::chrono::steady_clock::now();
	task.start({"test", kShort}, [this] {
		signal.set_value();
		task.sleep(kLong);
		steps++;
	});
	ASSERT_TRUE(is_signalled());
	task.wake_and_wait(20 * kShort);
	EXPECT_EQ(steps, 0);
	task.stop();
	EXPECT_EQ(steps, 1);
	EXPECT_LT(std::chrono::steady_clock::now() - began, kLong);
}

} /* namespace */
} /* namespace vecext::scheduling */
