/*
 * permits.h: an operator's limit on how many threads do one kind of work at a time.
 *
 * A thread that holds a permit must not wait for a second one of the same kind.
 */
#pragma once

#include <list>
#include <memory>
#include <mutex>

#include "base/scheduling/waiting_line.h"
#include "model/deadline.h"

namespace vecext::scheduling {

using Permit = std::shared_ptr<void>; /* given back with its last copy, which its Permits outlive */

class Permits {
public:
	using Clock = std::chrono::steady_clock;

	/* A permit that is held for longer than `longest_turn` stops counting. */
	explicit Permits(size_t count, Clock::duration longest_turn = Clock::duration::max())
		: count_(count), longest_turn_(longest_turn)
	{
	}

	size_t count() const { return count_; }

	/* Null if the deadline comes first. */
	[[nodiscard]] Permit take(model::Deadline deadline);

private:
	using Turns = std::list<Clock::time_point>;

	bool has_free() const;
	void give_back(Turns::iterator turn);

	const size_t count_;
	const Clock::duration longest_turn_;
	std::mutex mutex_;
	WaitingLine line_;
	Turns turns_; /* when each held permit was taken, the oldest first */
};

} /* namespace vecext::scheduling */
