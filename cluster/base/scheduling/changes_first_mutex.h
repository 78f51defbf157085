/*
 * changes_first_mutex.h: shared by many, exclusive to a few that are not to wait long.
 *
 * std::shared_mutex lets who shares pass by who waits to have it alone, which then waits
 * for ever where there always is somebody. Here nobody begins to share it while somebody
 * waits to have it alone. For std::unique_lock and std::shared_lock; a thread that shares
 * it must not share it again.
 */
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>

namespace vecext::scheduling {

class ChangesFirstMutex {
public:
	void lock() { try_lock_until(std::chrono::steady_clock::time_point::max()); }

	bool try_lock_until(std::chrono::steady_clock::time_point until)
	{
		std::unique_lock lock(mutex_);
		changes_++;
		if (left_.wait_until(lock, until, [this] { return sharing_ == 0 && !is_alone_; })) {
			is_alone_ = true;
			return true;
		}
		changes_--;
		left_.notify_all();
		return false;
	}

	void unlock()
	{
		const std::lock_guard lock(mutex_);
		is_alone_ = false;
		changes_--;
		left_.notify_all();
	}

	bool try_lock_shared_until(std::chrono::steady_clock::time_point until)
	{
		std::unique_lock lock(mutex_);
		if (!left_.wait_until(lock, until, [this] { return changes_ == 0; }))
			return false;
		sharing_++;
		return true;
	}

	void unlock_shared()
	{
		const std::lock_guard lock(mutex_);
		if (--sharing_ == 0)
			left_.notify_all();
	}

private:
	std::mutex mutex_;
	std::condition_variable left_;
	size_t sharing_ = 0;
	size_t changes_ = 0; /* that have it alone or wait for that */
	bool is_alone_ = false;
};

} /* namespace vecext::scheduling */
