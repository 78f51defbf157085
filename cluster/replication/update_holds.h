/*
 * update_holds.h: keeps new updates from beginning at this peer's leaders, for the moment of a backup.
 * Updates that have begun go on. All calls may come from any thread.
 */
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <set>

#include "model/deadline.h"

namespace vecext::replication {

class UpdateHolds {
public:
	/* The hold ends with the result or at `until`, whichever is first. This object outlives the result. */
	std::shared_ptr<void> hold(model::Deadline::Time until)
	{
		std::unique_lock lock(mutex_);
		const auto place = ends_.insert(until);
		lock.unlock();
		return {nullptr, [this, place](void *) {
					const std::lock_guard erasing(mutex_);
					ends_.erase(place);
					released_.notify_all();
				}};
	}

	/* Returns when no hold is in force. */
	void pass()
	{
		std::unique_lock lock(mutex_);
		while (!ends_.empty() && *ends_.rbegin() > std::chrono::steady_clock::now()) {
			const model::Deadline::Time last = *ends_.rbegin(); /* a copy, since the hold may end during the wait */
			released_.wait_until(lock, last);
		}
	}

private:
	std::mutex mutex_;
	std::condition_variable released_;
	std::multiset<model::Deadline::Time> ends_;
};

} /* namespace vecext::replication */
