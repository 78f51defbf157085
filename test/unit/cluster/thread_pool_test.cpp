/*
 * thread_pool_test.cpp: ThreadPool and run_parallel().
 */
#include "base/scheduling/thread_pool.h"

#include <gtest/gtest.h>
#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include <future>
#include <set>

#include "base/scheduling/parallel.h"
#include "base/scheduling/seats.h"

namespace vecext::scheduling {
namespace {

constexpr int kHighestNiceness = 19;

bool comes_true(const std::function<bool()> &condition)
{
	const auto until = std::chrono::steady_clock::now() + std::chrono::minutes(1);
	for (; std::chrono::steady_clock::now() < until; std::this_thread::sleep_for(std::chrono::milliseconds(1)))
		if (condition())
			return true;
	return false;
}

/* Returns when `count` threads are in it at the same time. */
void meet_at(std::atomic<int> &arrived, int count)
{
	arrived++;
	EXPECT_TRUE(comes_true([&] { return arrived >= count; }));
}

pid_t serving_thread(ThreadPool &pool)
{
	const auto id = std::make_shared<std::promise<pid_t>>();
	pool.post([id] { id->set_value(gettid()); });
	return id->get_future().get();
}

bool thread_exists(pid_t id)
{
	return access(("/proc/self/task/" + std::to_string(id)).c_str(), F_OK) == 0;
}

/* No thread can start meanwhile, because its stack would not fit in the address space. */
class ThreadShortage {
public:
	ThreadShortage()
	{
		pthread_getattr_default_np(&attributes_);
		pthread_attr_getstacksize(&attributes_, &usual_);
		set_stack(size_t{1} << 60);
	}

	~ThreadShortage()
	{
		set_stack(usual_);
		pthread_attr_destroy(&attributes_);
	}

private:
	void set_stack(size_t bytes)
	{
		pthread_attr_setstacksize(&attributes_, bytes);
		pthread_setattr_default_np(&attributes_);
	}

	pthread_attr_t attributes_{};
	size_t usual_ = 0;
};

TEST(ThreadPool, OneThreadKeepsTheOrder)
{
	std::set<pid_t> threads;
	int next = 0;
	ThreadPool pool({.limit = 1});
	for (int i = 0; i < 1000; i++)
		pool.post([&, i] {
			EXPECT_EQ(next++, i);
			threads.insert(gettid());
		});
	pool.join();
	EXPECT_EQ(next, 1000);
	EXPECT_EQ(threads.size(), 1U);
}

TEST(ThreadPool, WithoutALimitNoWorkWaitsEvenWhileThreadsEnd)
{
	ThreadPool pool({.longest_idle = std::chrono::milliseconds(1)});
	for (int round = 0; round < 50; round++) {
		const auto arrived = std::make_shared<std::atomic<int>>(0);
		for (int i = 0; i < 8; i++)
			pool.post([arrived] { meet_at(*arrived, 9); });
		meet_at(*arrived, 9);
	}
}

TEST(ThreadPool, SpareThreadsEndUnderALightLoad)
{
	std::atomic<int> arrived = 0;
	std::vector<pid_t> threads(32);
	ThreadPool pool({.longest_idle = std::chrono::milliseconds(200)});
	for (pid_t &id : threads)
		pool.post([&] {
			id = gettid();
			meet_at(arrived, 33);
		});
	meet_at(arrived, 33);
	EXPECT_TRUE(comes_true([&] {
		serving_thread(pool);
		return std::ranges::count_if(threads, thread_exists) <= 4;
	}));
}

TEST(ThreadPool, TheLastThreadEndsUnlessItIsKept)
{
	ThreadPool keeping({.limit = 1, .keeps_one = true, .longest_idle = std::chrono::milliseconds(1)});
	ThreadPool plain({.longest_idle = std::chrono::milliseconds(20)});
	const pid_t kept = serving_thread(keeping), other = serving_thread(plain);
	EXPECT_TRUE(comes_true([&] { return !thread_exists(other); }));
	EXPECT_EQ(serving_thread(keeping), kept);
	EXPECT_NE(serving_thread(plain), other);
}

TEST(ThreadPool, JoinWaitsForWhatWorkPosts)
{
	int left = 50;
	ThreadPool pool;
	const ThreadPool::Work step = [&] {
		if (--left > 0)
			pool.post(step);
	};
	pool.post(step);
	pool.join();
	EXPECT_EQ(left, 0);
}

TEST(ThreadPool, ClosingDropsWhatHasNotBegun)
{
	std::atomic<int> begun = 0, closed = 0;
	const auto runs = std::make_shared<int>(0);
	ThreadPool pool({.limit = 1});
	pool.post([&] {
		meet_at(begun, 2);
		meet_at(closed, 2);
		++*runs;
	});
	pool.post([runs] { ++*runs; });
	meet_at(begun, 2);
	pool.close();
	pool.post([runs] { ++*runs; });
	meet_at(closed, 2);
	pool.join();
	EXPECT_EQ(*runs, 1);
	EXPECT_EQ(runs.use_count(), 1);
}

TEST(ThreadPool, WithoutAThreadPostedWorkIsDroppedAndEnqueuedWorkStays)
{
	std::atomic<int> posted = 0, enqueued = 0;
	ThreadPool pool;
	{
		const ThreadShortage shortage;
		EXPECT_THROW(pool.post([&] { posted++; }), std::system_error);
		EXPECT_TRUE(pool.enqueue([&] { enqueued++; }));
		EXPECT_THROW(pool.grow(), std::system_error);
	}
	pool.grow();
	pool.join();
	EXPECT_EQ(posted, 0);
	EXPECT_EQ(enqueued, 1);
}

TEST(RunParallel, NestedCallsAllRunAtOnce)
{
	std::atomic<int> arrived = 0;
	run_parallel(4, 4, [&](size_t) { run_parallel(4, 4, [&](size_t) { meet_at(arrived, 16); }); });
	EXPECT_EQ(arrived, 16);
}

TEST(RunParallel, ThrowsAfterAllWorkEvenWithoutNewThreads)
{
	std::atomic<int> runs = 0;
	const auto work = [&](size_t) {
		if (runs++ == 0)
			throw std::range_error("the first");
	};
	ThreadPool caller({.niceness = kHighestNiceness}); /* it gets no idle helpers */
	caller.post([&] {
		const ThreadShortage shortage;
		EXPECT_THROW(run_parallel(100, 100, work), std::range_error);
	});
	caller.join();
	EXPECT_EQ(runs, 100);
}

TEST(RunParallel, HelpersHaveTheCoresAndThePriorityOfEachCaller)
{
	const auto expect_helpers = [](const std::vector<int> &cores, int niceness) {
		std::atomic<int> arrived = 0;
		ThreadPool caller({.niceness = niceness});
		caller.post([&] {
			keep_on(0, cores);
			run_parallel(4, 4, [&](size_t) {
				meet_at(arrived, 4);
				EXPECT_EQ(usable_cores(), cores);
				EXPECT_EQ(getpriority(PRIO_PROCESS, 0), niceness);
			});
		});
	};
	const int usual = getpriority(PRIO_PROCESS, 0);
	expect_helpers({usable_cores().front()}, usual);
	expect_helpers(usable_cores(), kHighestNiceness);
	expect_helpers(usable_cores(), usual);
}

} /* namespace */
} /* namespace vecext::scheduling */
