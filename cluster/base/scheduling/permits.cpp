/*
 * permits.cpp: see permits.h.
 */
#include "base/scheduling/permits.h"

namespace vecext::scheduling {

Permit Permits::take(model::Deadline deadline)
{
	using std::chrono::steady_clock;
	constexpr std::chrono::milliseconds kLookAtCaller{50};
	std::unique_lock lock(mutex_);
	if (free_ == 0 || !line_.lets_pass(steady_clock::now())) {
		WaitingLine::Place place(&line_, steady_clock::now());
		while (free_ == 0 || !place.is_first()) {
			if (deadline.is_over())
				return nullptr;
			place.wait(lock, std::min(deadline.time, steady_clock::now() + kLookAtCaller));
		}
	}
	free_--;
	lock.unlock();
	return {this, [](Permits *permits) { permits->give_back(); }};
}

void Permits::give_back()
{
	const std::lock_guard lock(mutex_);
	free_++;
	line_.call_first();
}

} /* namespace vecext::scheduling */
