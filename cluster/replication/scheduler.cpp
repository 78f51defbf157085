/*
 * scheduler.cpp: see scheduler.h.
 */
#include "replication/scheduler.h"

#include <spdlog/spdlog.h>

#include <utility>

namespace vecext::replication {

namespace {

constexpr int kRepairNiceness = 10; /* as that of the statements that read its rows */
constexpr size_t kThreadsForCalls = 16;
constexpr std::chrono::seconds kThreadRetryPause{1};

} /* namespace */

Scheduler::Scheduler()
{
	timer_thread_.post([this] { run_timers(); });
}

/* The timers' thread starts all others, which would inherit the cores and the priority of the caller. */
void Scheduler::post(Lane lane, Work work)
{
	std::unique_lock lock(mutex_);
	if (stopped_)
		return;
	const scheduling::ThreadPoolOptions options{.limit = lane.purpose == Lane::kCalls ? kThreadsForCalls : 1,
												.niceness = lane.purpose == Lane::kRepairs ? kRepairNiceness : 0};
	scheduling::ThreadPool &pool = pools_.try_emplace(lane, options).first->second;
	lock.unlock();
	if (pool.enqueue(std::move(work)))
		at({}, [this, &pool] { grow(pool); });
}

void Scheduler::grow(scheduling::ThreadPool &pool)
{
	try {
		pool.grow();
	} catch (const std::system_error &error) {
		spdlog::warn("replication cannot start a thread: {}", error.what());
		at(std::chrono::steady_clock::now() + kThreadRetryPause, [this, &pool] { grow(pool); });
	}
}

void Scheduler::at(replica::Time time, Work work)
{
	const std::lock_guard lock(mutex_);
	if (stopped_)
		return;
	timers_.emplace(time, std::move(work));
	changed_.notify_one();
}

void Scheduler::stop()
{
	{
		const std::lock_guard lock(mutex_);
		stopped_ = true;
		changed_.notify_one();
		for (auto &entry : pools_)
			entry.second.close();
	}
	timer_thread_.join();
	for (auto &entry : pools_)
		entry.second.join();
	timers_.clear();
}

void Scheduler::run_timers()
{
	std::unique_lock lock(mutex_);
	while (!stopped_) {
		if (timers_.empty()) {
			changed_.wait(lock);
		} else if (const replica::Time due = timers_.begin()->first; due > std::chrono::steady_clock::now()) {
			changed_.wait_until(lock, due);
		} else {
			Work work = std::move(timers_.extract(timers_.begin()).mapped());
			lock.unlock();
			std::exchange(work, {})();
			lock.lock();
		}
	}
}

} /* namespace vecext::replication */
