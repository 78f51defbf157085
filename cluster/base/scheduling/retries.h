/*
 * retries.h: the one way to pause between attempts, or between looks at a state.
 *
 * Every pause ends by a deadline, and soon after nobody waits for the result any more. test/lint/check_banned_calls
 * refuses other sleeps. Where the awaited event happens in this process, a condition variable is still better.
 */
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <climits>
#include <thread>

#include "model/deadline.h"

namespace vecext::scheduling {

/* Each pause is twice as long as the one before, up to `longest`. */
struct Pauses {
	std::chrono::milliseconds first{10}, longest{200};
	unsigned most = UINT_MAX; /* their number */
};

constexpr Pauses every(std::chrono::milliseconds period)
{
	return {period, period};
}

/* For one thread. `stop` may be null. Any thread may set it, and it outlives the object. */
class Retries {
public:
	explicit Retries(model::Deadline deadline, Pauses pauses = {}, const std::atomic<bool> *stop = nullptr)
		: deadline_(deadline), pauses_(pauses), stop_(stop)
	{
	}

	/* False when the caller should give up instead. A pause that would outlast the deadline does not begin. */
	bool pause(std::chrono::milliseconds at_least = {})
	{
		const Clock::time_point end = Clock::now() + std::max(next_pause(), at_least);
		return end < deadline_.time && pause_until(end);
	}

	/* The same, but the last pause lasts until the deadline. */
	bool pause_or_expire() { return pause_until(std::min(Clock::now() + next_pause(), deadline_.time)); }

	/* The next pause is the first again. */
	void note_progress() { count_ = 0; }

private:
	using Clock = std::chrono::steady_clock;
	static constexpr std::chrono::milliseconds kLookAtFlags{50};
	static constexpr unsigned kMostDoublings = 20;

	std::chrono::milliseconds next_pause() const
	{
		return std::min(pauses_.first * (1 << std::min(count_, kMostDoublings)), pauses_.longest);
	}

	bool is_given_up() const { return (stop_ && *stop_) || deadline_.is_over(); }

	bool pause_until(Clock::time_point end)
	{
		if (count_ == pauses_.most)
			return false;
		count_++;
		while (!is_given_up() && Clock::now() < end)
			std::this_thread::sleep_until(std::min(end, Clock::now() + kLookAtFlags));
		return !is_given_up();
	}

	model::Deadline deadline_;
	Pauses pauses_;
	const std::atomic<bool> *stop_;
	unsigned count_ = 0;
};

/* Whether the condition came true. It is tested at once, after each pause, and a last time at the deadline. */
template <class Condition> bool wait_until(model::Deadline deadline, const Condition &condition, Pauses pauses = {})
{
	for (Retries retries(deadline, pauses); !condition();)
		if (!retries.pause_or_expire())
			return condition();
	return true;
}

/* One pause. False if the deadline has cut it short. */
inline bool pause_for(std::chrono::milliseconds time, model::Deadline deadline = model::kNoDeadline)
{
	return Retries(deadline, every(time)).pause_or_expire();
}

} /* namespace vecext::scheduling */
