/*
 * task.cpp: see task.h.
 */
#include "snapshot/task.h"

#include <spdlog/spdlog.h>

#include "base/scheduling/retries.h"
#include "base/scheduling/thread_pool.h"
#include "model/error.h"

namespace vecext::snapshot {

namespace {

constexpr std::chrono::seconds kProgressPeriod{5};

std::string subject_of(const TaskStatus &status)
{
	return (status.kind == TaskKind::kCreation ? "snapshot of " : "recovery of ") +
		   (status.collection.empty() ? "the storage" : "collection " + status.collection);
}

} /* namespace */

Task::Task(TaskKind kind, std::string collection) : begun_(Clock::now())
{
	status_.kind = kind;
	status_.collection = std::move(collection);
}

void Task::require_wanted() const
{
	if (*stop_)
		throw model::Error(model::ErrorKind::kUnavailable, "the " + subject() + " was stopped");
}

void Task::pause(Clock::duration length) const
{
	scheduling::pause_for(std::chrono::ceil<std::chrono::milliseconds>(length),
						  {Clock::time_point::max(), stop_.get()});
	require_wanted();
}

void Task::run_threads(size_t count, const std::function<void(size_t)> &work)
{
	std::once_flag first;
	std::exception_ptr failure;
	const auto guarded = [&](const std::function<void()> &part) {
		try {
			part();
		} catch (...) {
			std::call_once(first, [&] { failure = std::current_exception(); });
			*stop_ = true;
		}
	};
	scheduling::ThreadPool threads;
	guarded([&] {
		for (size_t i = 0; i < count; i++)
			threads.post([&, i] { guarded([&] { work(i); }); });
	});
	threads.join();
	if (failure)
		std::rethrow_exception(failure);
}

void Task::begin(tracing::SpanRef trace)
{
	const std::lock_guard lock(mutex_);
	begun_ = Clock::now();
	trace_ = trace;
}

void Task::set_collection(const std::string &collection)
{
	const std::lock_guard lock(mutex_);
	status_.collection = collection;
}

void Task::begin_step(const std::string &step, uint64_t total, const char *unit)
{
	require_wanted();
	const std::lock_guard lock(mutex_);
	status_.step = step;
	status_.done = 0;
	status_.total = total;
	status_.unit = unit;
	step_begun_ = logged_ = Clock::now();
	step_span_.end();
	step_span_ = trace_.begin_child(step);
	spdlog::info("{}: {}{}", subject_of(status_), step, total > 0 ? fmt::format(", {} {}", total, unit) : "");
}

void Task::advance(uint64_t count)
{
	require_wanted();
	const Clock::time_point now = Clock::now();
	const std::lock_guard lock(mutex_);
	status_.done += count;
	if (now - logged_ < kProgressPeriod || status_.done == 0)
		return;
	logged_ = now;
	const double rate = static_cast<double>(status_.done) / std::chrono::duration<double>(now - step_begun_).count();
	if (status_.total < status_.done)
		spdlog::info("{}: {}, {} {}, {:.0f} a second", subject_of(status_), status_.step, status_.done, status_.unit,
					 rate);
	else
		spdlog::info("{}: {}, {} of {} {}, {:.0f} a second, {:.0f} s left", subject_of(status_), status_.step,
					 status_.done, status_.total, status_.unit, rate,
					 static_cast<double>(status_.total - status_.done) / rate);
}

TaskStatus Task::status() const
{
	const std::lock_guard lock(mutex_);
	TaskStatus now = status_;
	now.seconds = std::chrono::duration<double>(Clock::now() - begun_).count();
	return now;
}

std::string Task::subject() const
{
	return subject_of(status());
}

} /* namespace vecext::snapshot */
