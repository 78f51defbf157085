/*
 * changes_first_mutex_test.cpp: who waits to have the mutex alone is not passed by.
 */
#include "base/scheduling/changes_first_mutex.h"

#include <gtest/gtest.h>

#include <atomic>
#include <shared_mutex>
#include <thread>
#include <vector>

namespace vecext::scheduling {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using std::chrono::steady_clock;

TEST(ChangesFirstMutex, EndsASteadyStreamOfSharers)
{
	ChangesFirstMutex mutex;
	std::atomic<bool> changed = false;
	std::atomic<int> begun = 0;
	const auto end = steady_clock::now() + seconds(60);
	const auto share = [&] {
		while (!changed && steady_clock::now() < end) {
			const std::shared_lock lock(mutex, end);
			begun++;
			std::this_thread::sleep_for(milliseconds(2)); /* so long that somebody always has it */
		}
	};
	std::vector<std::jthread> sharers;
	for (int i = 0; i < 4; i++)
		sharers.emplace_back(share);
	while (begun < 8)
		std::this_thread::yield();
	{
		const std::unique_lock lock(mutex);
		changed = true;
	}
	EXPECT_LT(steady_clock::now(), end);
}

TEST(ChangesFirstMutex, SharersWaitWhileAChangeDoes)
{
	ChangesFirstMutex mutex;
	const auto soon = [] { return steady_clock::now() + milliseconds(10); };
	std::shared_lock first(mutex, soon());
	EXPECT_TRUE(std::shared_lock(mutex, soon()));
	std::jthread change([&] { const std::unique_lock lock(mutex); });
	while (std::shared_lock(mutex, soon()))
		;
	first.unlock();
	change.join();
	EXPECT_TRUE(std::shared_lock(mutex, soon()));
}

} /* namespace */
} /* namespace vecext::scheduling */
