/*
 * permits.cpp: see permits.h.
 */
#include "base/scheduling/permits.h"

namespace vecext::scheduling {

Permit Permits::take(model::Deadline deadline)
{
	constexpr std::chrono::milliseconds kLookAtCaller{50};
	std::unique_lock lock(mutex_);
	if (!has_free() || !line_.lets_pass(Clock::now())) {
		WaitingLine::Place place(&line_, Clock::now());
		while (!place.is_first() || !has_free()) {
			if (deadline.is_over())
				return nullptr;
			place.wait(lock, std::min(deadline.time, Clock::now() + kLookAtCaller));
		}
	}
	const auto turn = turns_.insert(turns_.end(), Clock::now());
	lock.unlock();
	return {this, [turn](Permits *permits) { permits->give_back(turn); }};
}

bool Permits::has_free() const
{
	return turns_.size() < count_ ||
		   Clock::now() - *std::prev(turns_.end(), static_cast<ptrdiff_t>(count_)) > longest_turn_;
}

void Permits::give_back(Turns::iterator turn)
{
	const std::lock_guard lock(mutex_);
	turns_.erase(turn);
	line_.call_first();
}

} /* namespace vecext::scheduling */
