/*
 * task_queue.cpp: see task_queue.h.
 */
#include "snapshot/task_queue.h"

#include <spdlog/spdlog.h>

#include <set>

#include "model/error.h"
#include "tracing/trace.h"

namespace vecext::snapshot {

namespace {

constexpr int kTaskNiceness = 10; /* threads that a task starts inherit it */

std::exception_ptr run_logged(Task &task, const std::function<void(Task &)> &work)
{
	const TaskStatus status = task.status();
	tracing::Job job(status.kind == TaskKind::kCreation ? "snapshot" : "recovery", status.collection);
	const tracing::Within hidden({}); /* its many statements would crowd its steps out */
	try {
		task.begin(job.root());
		work(task);
		spdlog::info("{}: done after {:.1f} s", task.subject(), task.status().seconds);
		return nullptr;
	} catch (const std::exception &error) {
		spdlog::warn("{} failed: {}", task.subject(), error.what());
		job.root().fail(error.what());
		return std::current_exception();
	}
}

} /* namespace */

TaskQueue::TaskQueue() : threads_({.limit = kThreads, .niceness = kTaskNiceness}) {}

std::future<void> TaskQueue::submit(const std::shared_ptr<Task> &task, std::function<void(Task &)> work)
{
	const TaskStatus status = task->status();
	const std::lock_guard lock(mutex_);
	if (tasks_.size() >= kMaxTasks)
		throw model::Error(model::ErrorKind::kRateLimited,
						   fmt::format("{} snapshots and recoveries are waiting. Try again later", kMaxTasks));
	threads_.post([this] { run_ready_tasks(); });
	if (is_stopped_)
		*task->stop() = true;
	tasks_.push_back({task, {status.kind, status.collection}, std::move(work)});
	return tasks_.back().outcome.get_future();
}

std::list<TaskQueue::Queued>::iterator TaskQueue::next_to_run()
{
	std::set<std::pair<TaskKind, std::string_view>> earlier;
	return std::find_if(tasks_.begin(), tasks_.end(), [&](const Queued &queued) {
		return earlier.emplace(queued.key.first, queued.key.second).second && !queued.is_running;
	});
}

/* A task's files are closed, and it has left the list, before its caller goes on. */
void TaskQueue::run_ready_tasks()
{
	std::unique_lock lock(mutex_);
	for (auto next = next_to_run(); next != tasks_.end(); next = next_to_run()) {
		next->is_running = true;
		lock.unlock();
		const std::exception_ptr failure = run_logged(*next->task, next->work);
		next->work = nullptr;
		lock.lock();
		if (failure)
			next->outcome.set_exception(failure);
		else
			next->outcome.set_value();
		tasks_.erase(next);
		changed_.notify_all();
	}
}

std::vector<TaskStatus> TaskQueue::running() const
{
	const std::lock_guard lock(mutex_);
	std::vector<TaskStatus> all;
	for (const Queued &queued : tasks_)
		if (queued.is_running)
			all.push_back(queued.task->status());
	return all;
}

void TaskQueue::stop()
{
	const std::lock_guard lock(mutex_);
	is_stopped_ = true;
	for (const Queued &queued : tasks_)
		*queued.task->stop() = true;
}

bool TaskQueue::wait_until_empty(std::chrono::seconds timeout)
{
	std::unique_lock lock(mutex_);
	return changed_.wait_for(lock, timeout, [this] { return tasks_.empty(); });
}

} /* namespace vecext::snapshot */
