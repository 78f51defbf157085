/*
 * waits.h: the one place where the threads of a store wait, so that stop() reaches them all.
 */
#pragma once

#include <atomic>
#include <condition_variable>
#include <mutex>

#include "peer/rpc/call.h"

namespace vecext::consensus {

using Clock = rpc::Clock;
using Time = Clock::time_point;

inline Time from_now(Clock::duration time)
{
	return Clock::now() + time;
}

class Waits {
public:
	/* Between two tries of something that may soon work. */
	static constexpr std::chrono::milliseconds kRetryPause{25};

	/* Returns done(), as soon as it is true, the time is over or the store stops. */
	template <class Done> bool until(Time time, Done done)
	{
		std::unique_lock lock(mutex_);
		changed_.wait_until(lock, time, [&] { return stopped_ || done(); });
		return done();
	}

	/* False if the store stops. */
	bool sleep(Clock::duration time = kRetryPause)
	{
		return !until(from_now(time), [this] { return stopped(); });
	}

	/* After a change of what a done() reads. The caller holds no lock that a done() takes. */
	void wake()
	{
		const std::lock_guard lock(mutex_);
		changed_.notify_all();
	}

	void stop()
	{
		stopped_ = true;
		wake();
	}

	bool stopped() const { return stopped_; }

	/* For a call that stop() cancels. */
	model::Deadline deadline(Time time) const { return {time, &stopped_}; }

private:
	std::mutex mutex_;
	std::condition_variable changed_;
	std::atomic<bool> stopped_{false};
};

} /* namespace vecext::consensus */
