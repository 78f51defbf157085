/*
 * scheduler.cpp: see scheduler.h.
 */
#include "replication/scheduler.h"

#include <spdlog/spdlog.h>
#include <sys/resource.h>
#include <unistd.h>

#include <utility>

namespace vecext::replication {

namespace {

constexpr int kRepairNiceness = 10; /* as that of the statements that read its rows */
constexpr size_t kThreadsForCalls = 16;
constexpr std::chrono::seconds kLongestIdle{30}, kThreadRetryPause{1};

} /* namespace */

Scheduler::Scheduler()
{
	threads_.start([this] { supervise(); });
}

void Scheduler::post(Lane lane, Work work)
{
	std::unique_lock lock(mutex_);
	if (stopped_)
		return;
	Queue &queue = queues_[lane];
	queue.work.push_back(std::move(work));
	std::condition_variable &to_wake = lacks_thread(lane, queue) ? needs_supervisor_ : queue.has_work;
	lock.unlock();
	to_wake.notify_one();
}

void Scheduler::at(replica::Time time, Work work)
{
	const std::lock_guard lock(mutex_);
	if (stopped_)
		return;
	timers_.emplace(time, std::move(work));
	needs_supervisor_.notify_one();
}

void Scheduler::stop()
{
	{
		const std::lock_guard lock(mutex_);
		stopped_ = true;
		needs_supervisor_.notify_one();
		for (auto &entry : queues_)
			entry.second.has_work.notify_all();
	}
	threads_.join();
	for (auto &entry : queues_)
		entry.second.work.clear();
	timers_.clear();
}

bool Scheduler::lacks_thread(Lane lane, const Queue &queue)
{
	const size_t most = lane.purpose == Lane::kCalls ? kThreadsForCalls : 1;
	return queue.threads < std::min(most, queue.busy + queue.work.size());
}

/* It starts all other threads, which would inherit the cores and the priority of a request's thread. */
void Scheduler::supervise()
{
	std::unique_lock lock(mutex_);
	while (!stopped_) {
		start_threads();
		if (timers_.empty()) {
			needs_supervisor_.wait(lock);
		} else if (const replica::Time due = timers_.begin()->first; due > std::chrono::steady_clock::now()) {
			needs_supervisor_.wait_until(lock, due);
		} else {
			Work work = std::move(timers_.extract(timers_.begin()).mapped());
			lock.unlock();
			std::exchange(work, {})();
			lock.lock();
		}
	}
}

void Scheduler::start_threads()
{
	try {
		for (auto &entry : queues_)
			for (Queue &queue = entry.second; lacks_thread(entry.first, queue); queue.threads++)
				threads_.start([this, lane = entry.first, &queue] { serve(lane, queue); });
	} catch (const std::system_error &error) {
		spdlog::warn("replication cannot start a thread: {}", error.what());
		if (timers_.empty())
			timers_.emplace(std::chrono::steady_clock::now() + kThreadRetryPause, [] {});
	}
}

void Scheduler::serve(Lane lane, Queue &queue)
{
	if (lane.purpose == Lane::kRepairs)
		setpriority(PRIO_PROCESS, static_cast<id_t>(gettid()), kRepairNiceness);
	std::unique_lock lock(mutex_);
	while (queue.has_work.wait_for(lock, kLongestIdle, [&] { return stopped_ || !queue.work.empty(); }) && !stopped_) {
		Work work = std::move(queue.work.front());
		queue.work.pop_front();
		queue.busy++;
		lock.unlock();
		std::exchange(work, {})();
		lock.lock();
		queue.busy--;
	}
	queue.threads--;
}

} /* namespace vecext::replication */
