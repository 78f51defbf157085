/*
 * task.h: one creation or recovery while it runs: the flag that stops it, its threads, and its progress.
 * All calls may come from any of its threads.
 */
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "snapshot/activity.h"
#include "tracing/span.h"

namespace vecext::snapshot {

class Task {
public:
	using Clock = std::chrono::steady_clock;

	Task(TaskKind kind, std::string collection);

	/* Set from outside, or by a thread that failed. */
	const std::shared_ptr<std::atomic<bool>> &stop() const { return stop_; }
	void require_wanted() const;              /* throws kUnavailable once it is set */
	void pause(Clock::duration length) const; /* throws in the same way, soon after it is set */

	/* Calls work(0) to work(count - 1), each in a thread. The first exception stops the task, and is
	 * thrown when all have ended. */
	void run_threads(size_t count, const std::function<void(size_t)> &work);

	void begin(tracing::SpanRef trace = {}); /* each step becomes a child of it */
	void set_collection(const std::string &collection);

	/* A step is logged when it begins, and then every few seconds. `unit` is plural. */
	void begin_step(const std::string &step, uint64_t total = 0, const char *unit = "");
	void advance(uint64_t count); /* also calls require_wanted() */

	TaskStatus status() const;
	std::string subject() const; /* for the log: "recovery of collection c" */

private:
	const std::shared_ptr<std::atomic<bool>> stop_ = std::make_shared<std::atomic<bool>>(false);
	mutable std::mutex mutex_;
	TaskStatus status_;
	Clock::time_point begun_, step_begun_, logged_;
	tracing::SpanRef trace_, step_span_;
};

} /* namespace vecext::snapshot */
