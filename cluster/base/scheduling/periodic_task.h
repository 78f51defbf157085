/*
 * periodic_task.h: a named thread that repeats one step, with a pause before each.
 *
 * A step may throw. The failure is logged, unless it repeats the last one or the task is stopping, and the next step
 * runs as usual. Declare the task after all members that its step uses, so that it stops first.
 */
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>

#include "logging/failures.h"

namespace vecext::scheduling {

class PeriodicTask {
public:
	using Duration = std::chrono::steady_clock::duration;
	static constexpr Duration kUntilWoken = Duration::max();

	struct Options {
		std::string name; /* for the log and the thread, which takes the first 15 bytes */
		Duration period;  /* from the end of one step to the start of the next */
		logging::Failures failures = logging::Failures::kUnexpected;
	};

	~PeriodicTask() { stop(); }

	/* For one thread at a time, and not for the step. A task starts only once. */
	void start(Options options, std::function<void()> step);
	bool is_started() const { return thread_.joinable(); }
	void stop(); /* waits for a running step */

	/* For any thread. A new step begins at once, or after the running one. Several calls may share that step. */
	void wake();
	void wake_and_wait(Duration timeout); /* until that step has returned or thrown */

	/* For the step. */
	void set_next_pause(Duration pause) { pause_ = pause; } /* replaces the period once, even if the step throws */
	void sleep(Duration time);                              /* only stop() cuts it short */
	const std::atomic<bool> &stopping() const { return stopping_; }

private:
	void run(const Options &options, const std::function<void()> &step);
	bool await_turn(std::unique_lock<std::mutex> &lock);

	std::mutex mutex_;
	std::condition_variable changed_;
	uint64_t wakes_ = 0, served_wakes_ = 0;
	std::atomic<bool> stopping_ = false;
	Duration pause_{}; /* only the thread uses it */
	std::thread thread_;
};

} /* namespace vecext::scheduling */
