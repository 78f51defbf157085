/*
 * periodic_task.cpp: see periodic_task.h.
 */
#include "base/scheduling/periodic_task.h"

#include <sys/prctl.h>

#include <utility>

namespace vecext::scheduling {

void PeriodicTask::start(Options options, std::function<void()> step)
{
	thread_ = std::thread(&PeriodicTask::run, this, std::move(options), std::move(step));
}

void PeriodicTask::stop()
{
	stopping_ = true;
	wake();
	if (thread_.joinable())
		thread_.join();
}

void PeriodicTask::wake()
{
	const std::lock_guard lock(mutex_);
	wakes_++;
	changed_.notify_all();
}

void PeriodicTask::wake_and_wait(Duration timeout)
{
	std::unique_lock lock(mutex_);
	const uint64_t own = ++wakes_;
	changed_.notify_all();
	changed_.wait_for(lock, timeout, [&] { return stopping_ || served_wakes_ >= own; });
}

void PeriodicTask::sleep(Duration time)
{
	std::unique_lock lock(mutex_);
	changed_.wait_for(lock, time, [this] { return stopping_.load(); });
}

void PeriodicTask::run(const Options &options, const std::function<void()> &step)
{
	prctl(PR_SET_NAME, options.name.c_str());
	logging::Chore chore("the background task `" + options.name + "`", options.failures);
	const auto step_quietly_at_stop = [&] {
		try {
			step();
		} catch (...) {
			if (!stopping_)
				throw;
		}
	};
	pause_ = options.period;
	for (std::unique_lock lock(mutex_); await_turn(lock);) {
		const uint64_t wakes = wakes_;
		lock.unlock();
		pause_ = options.period;
		chore.attempt(step_quietly_at_stop);
		lock.lock();
		served_wakes_ = wakes;
		changed_.notify_all();
	}
}

/* Returns false if the task is stopping. */
bool PeriodicTask::await_turn(std::unique_lock<std::mutex> &lock)
{
	const auto is_woken = [this] { return wakes_ > served_wakes_; };
	if (pause_ == kUntilWoken)
		changed_.wait(lock, is_woken);
	else
		changed_.wait_for(lock, pause_, is_woken);
	return !stopping_;
}

} /* namespace vecext::scheduling */
