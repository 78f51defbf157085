/* team.cpp: see team.h. */
#include "core/team.h"

#include "vecext/threads.h"

namespace vecext {

namespace {

constexpr auto kTeamLookPeriod = std::chrono::milliseconds(20);

} /* namespace */

void Team::run(size_t count, const Job &job)
{
	job_ = &job;
	count_ = count;
	next_ = 0;
	next_look_ = {};
	if (threads_ == 1 || count <= 1)
		work(0);
	else
		run_on_threads(
			threads_, [](void *team, int member) noexcept { static_cast<Team *>(team)->work(member); }, this);
	if (failure_)
		std::rethrow_exception(failure_);
}

void Team::work(int member) noexcept
{
	std::unique_lock lock(mutex_);
	working_ += member != 0;
	lock.unlock();
	try {
		for (size_t number = next_++; number < count_; number = next_++) {
			poll(member);
			(*job_)(member, number);
		}
		if (member == 0)
			wait_for_others();
		lock.lock();
	} catch (...) {
		lock.lock();
		if (!ended_.exchange(true))
			failure_ = std::current_exception();
	}
	working_ -= member != 0;
	changed_.notify_all();
}

void Team::wait_for_others()
{
	std::unique_lock lock(mutex_);
	while (!changed_.wait_for(lock, kTeamLookPeriod, [&] { return working_ == 0; })) {
		lock.unlock();
		poll(0);
		lock.lock();
	}
}

void Team::poll(int member)
{
	if (member == 0) {
		if (!ended_ && std::chrono::steady_clock::now() >= next_look_)
			look();
	} else if (paused_) {
		std::unique_lock lock(mutex_);
		waiting_++;
		changed_.notify_all();
		changed_.wait(lock, [&] { return !paused_; });
		waiting_--;
	}
	if (ended_)
		throw Cancelled();
}

void Team::look()
{
	if (on_look_)
		on_look_();
	if (!interrupts_.are_pending()) {
		next_look_ = std::chrono::steady_clock::now() + kTeamLookPeriod;
		return;
	}
	std::unique_lock lock(mutex_);
	paused_ = true;
	changed_.wait(lock, [&] { return waiting_ == working_; });
	if (interrupts_.process(interrupts_.context) && !ended_.exchange(true))
		failure_ = std::make_exception_ptr(Cancelled());
	paused_ = false;
	changed_.notify_all();
}

} /* namespace vecext */
