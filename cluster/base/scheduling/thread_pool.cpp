/*
 * thread_pool.cpp: see thread_pool.h.
 */
#include "base/scheduling/thread_pool.h"

#include <sys/prctl.h>
#include <sys/resource.h>

#include <algorithm>
#include <utility>

namespace vecext::scheduling {

ThreadPool::ThreadPool(ThreadPoolOptions options) : options_(options)
{
	if (options.keeps_one)
		post([] {});
}

void ThreadPool::post(Work work)
{
	std::unique_lock lock(mutex_);
	if (lacks_thread(queue_.size() + 1))
		start_thread();
	push_and_unlock(std::move(work), lock);
}

bool ThreadPool::enqueue(Work work)
{
	std::unique_lock lock(mutex_);
	const bool must_grow = lacks_thread(queue_.size() + 1);
	push_and_unlock(std::move(work), lock);
	return must_grow;
}

void ThreadPool::grow()
{
	const std::lock_guard lock(mutex_);
	while (lacks_thread(queue_.size()))
		start_thread();
}

void ThreadPool::close()
{
	const std::lock_guard lock(mutex_);
	is_closed_ = true;
}

void ThreadPool::join()
{
	std::deque<Work> dropped; /* destroyed after the lock is released */
	std::unique_lock lock(mutex_);
	joiners_++;
	for (const auto &wakeup : std::exchange(idle_, {}))
		wakeup->notify_one();
	thread_ended_.wait(lock, [this] { return threads_.empty(); });
	joiners_--;
	last_ended_ = {};
	dropped.swap(queue_);
}

bool ThreadPool::lacks_thread(size_t queued) const
{
	return !is_closed_ && threads_.size() < std::min(options_.limit, busy_ + queued);
}

void ThreadPool::start_thread()
{
	Threads added(1); /* a failure leaves no empty entry behind */
	added.front() = std::jthread([this, self = added.begin()] { serve(self); });
	threads_.splice(threads_.end(), added);
}

void ThreadPool::push_and_unlock(Work work, std::unique_lock<std::mutex> &lock)
{
	if (!is_closed_)
		queue_.push_back(std::move(work));
	if (idle_.empty())
		return lock.unlock();
	const auto wakeup = std::move(idle_.back());
	idle_.pop_back();
	lock.unlock();
	wakeup->notify_one();
}

void ThreadPool::serve(Threads::iterator self)
{
	prctl(PR_SET_NAME, "vecextd"); /* it would inherit the name of a PeriodicTask that posts work */
	if (options_.niceness != 0)
		setpriority(PRIO_PROCESS, 0, options_.niceness); /* on Linux, of this thread alone */
	const auto wakeup = std::make_shared<std::condition_variable>();
	std::jthread predecessor; /* joined after the lock is released */
	std::unique_lock lock(mutex_);
	for (run_queue(lock); joiners_ == 0; run_queue(lock)) {
		idle_.push_back(wakeup);
		const bool is_spare = wakeup->wait_for(lock, options_.longest_idle) == std::cv_status::timeout;
		std::erase(idle_, wakeup);
		if (is_spare && queue_.empty() && (threads_.size() > 1 || !options_.keeps_one))
			break;
	}
	predecessor = std::exchange(last_ended_, std::move(*self));
	threads_.erase(self);
	thread_ended_.notify_all();
}

void ThreadPool::run_queue(std::unique_lock<std::mutex> &lock)
{
	while (!queue_.empty() && !is_closed_) {
		Work work = std::move(queue_.front());
		queue_.pop_front();
		busy_++;
		lock.unlock();
		std::exchange(work, {})(); /* what it has captured is destroyed without the lock too */
		lock.lock();
		busy_--;
	}
}

} /* namespace vecext::scheduling */
