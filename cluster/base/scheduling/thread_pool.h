/*
 * thread_pool.h: threads that start on demand, are reused, and end after they have been idle for a while.
 *
 * Work begins in order of arrival. It must not throw, and must leave the thread's priority and
 * thread-local scopes as it found them. It may wait for work of its own pool only if that has no limit.
 * A thread inherits the cores, the priority and the signal mask of the thread that starts it.
 * All calls may come from any thread.
 */
#pragma once

#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

namespace vecext::scheduling {

struct ThreadPoolOptions {
	size_t limit = SIZE_MAX; /* of threads; further work waits */
	int niceness = 0;        /* 0 keeps the inherited one */
	bool keeps_one = false;  /* the constructor starts a thread, and the last one stays until join() */
	std::chrono::milliseconds longest_idle = std::chrono::seconds(30);
};

class ThreadPool {
public:
	using Work = std::function<void()>;

	explicit ThreadPool(ThreadPoolOptions options = {});
	~ThreadPool() { join(); }

	/* Throws std::system_error if it needs a thread and the system has none left. The work is dropped then. */
	void post(Work work);

	/* The same in two steps, for a caller whose cores or priority no thread may inherit. If enqueue()
	 * returns true, another thread must call grow(). The work stays queued if that throws. */
	[[nodiscard]] bool enqueue(Work work);
	void grow();

	/* For good: no more work begins. */
	void close();

	/* Waits for all work, also for what is posted meanwhile, and ends the threads. Not from the pool's work. */
	void join();

private:
	using Threads = std::list<std::jthread>;

	/* With mutex_ held. */
	bool lacks_thread(size_t queued) const;
	void start_thread();
	void push_and_unlock(Work work, std::unique_lock<std::mutex> &lock);
	void run_queue(std::unique_lock<std::mutex> &lock);

	void serve(Threads::iterator self);

	const ThreadPoolOptions options_;
	std::mutex mutex_;
	std::deque<Work> queue_;
	std::vector<std::shared_ptr<std::condition_variable>> idle_; /* a stack, so that spare threads stay idle and end */
	size_t busy_ = 0, joiners_ = 0;
	bool is_closed_ = false;
	std::condition_variable thread_ended_;
	Threads threads_;
	std::jthread last_ended_; /* the next one to end joins it */
};

} /* namespace vecext::scheduling */
