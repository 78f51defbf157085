/*
 * task_queue.h: runs creations and recoveries on a few threads of low priority, so that searches go first.
 *
 * Tasks of one kind and collection run one after the other, in order. All calls may come from any thread.
 */
#pragma once

#include <condition_variable>
#include <future>
#include <list>
#include <vector>

#include "base/scheduling/thread_pool.h"
#include "snapshot/task.h"

namespace vecext::snapshot {

class TaskQueue {
public:
	static constexpr size_t kThreads = 3, kMaxTasks = 1000;

	TaskQueue();
	~TaskQueue() { stop(); } /* and waits for all tasks */

	/* `work` is always called, though perhaps with the task stopped. Its end or failure is logged, and
	 * goes to the future, which nobody need wait for. Throws kRateLimited if the queue is full. */
	std::future<void> submit(const std::shared_ptr<Task> &task, std::function<void(Task &)> work);

	std::vector<TaskStatus> running() const;

	/* For good: stops the tasks that are there and all later ones. */
	void stop();
	bool wait_until_empty(std::chrono::seconds timeout);

private:
	struct Queued {
		std::shared_ptr<Task> task;
		std::pair<TaskKind, std::string> key;
		std::function<void(Task &)> work;
		std::promise<void> outcome{};
		bool is_running = false;
	};

	void run_ready_tasks();
	std::list<Queued>::iterator next_to_run(); /* with mutex_ held */

	mutable std::mutex mutex_;
	std::condition_variable changed_;
	std::list<Queued> tasks_;
	bool is_stopped_ = false;
	scheduling::ThreadPool threads_; /* last: they use the other members */
};

} /* namespace vecext::snapshot */
