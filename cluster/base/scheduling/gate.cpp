/*
 * gate.cpp: see gate.h. The timer runs only while there are requests, set by the first
 * one, so that a server without requests sleeps.
 */
#include "base/scheduling/gate.h"

#include <sys/timerfd.h>
#include <unistd.h>

#include <string>

namespace vecext::scheduling {

namespace {

constexpr auto kSlow = SlowTurns::kLong;

int64_t now()
{
	return std::chrono::steady_clock::now().time_since_epoch().count();
}

} /* namespace */

Gate::Gate(unsigned workers, unsigned width)
	: width_(width), workers_(workers),
	  timer_(files::checked(timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC), "create", "a timer"))
{
}

bool Gate::enter(unsigned worker)
{
	if (!let_in(worker))
		wait_outside(worker);
	looking_++;
	return !closed_;
}

void Gate::wait_outside(unsigned worker)
{
	const std::lock_guard lock(watching_);
	while (!let_in(worker)) {
		uint64_t ignored;
		[[maybe_unused]] const ssize_t got = read(timer_.get(), &ignored, sizeof(ignored));
		is_set_ = false;
		discount_slow();
	}
}

bool Gate::let_in(unsigned worker)
{
	const std::lock_guard lock(mutex_);
	Worker &its = workers_[worker];
	if (!its.counted) {
		its.counted = counted_ < width_ || stands_open();
		counted_ += its.counted;
	} else if (counted_ > width_ && !stands_open()) {
		its.counted = false;
		counted_--;
	}
	return its.counted || closed_;
}

bool Gate::stands_open() const
{
	return slow_.are_many(std::chrono::steady_clock::now());
}

void Gate::begin(unsigned worker)
{
	workers_[worker].since = now();
	begun_.fetch_add(1, std::memory_order_relaxed);
	if (!is_set_.exchange(true))
		watch_later();
	looking_--;
	call_next_if_nobody_looks();
}

void Gate::end(unsigned worker)
{
	workers_[worker].since = 0;
}

void Gate::step_out(unsigned worker)
{
	{
		const std::lock_guard lock(mutex_);
		if (!workers_[worker].counted)
			return;
		workers_[worker].counted = false;
		counted_--;
	}
	call_next_if_nobody_looks();
}

/* Though there is room. Of two workers of which one steps out while the other, the last
 * that looked, begins, at least one sees both. */
void Gate::call_next_if_nobody_looks()
{
	if (looking_ > 0 || counted_ >= width_)
		return;
	is_set_ = true;
	set_timer(std::chrono::nanoseconds(1));
}

void Gate::close()
{
	closed_ = true;
	watch_later();
}

/* A timer that is reached while requests go on is set again. */
void Gate::discount_slow()
{
	const int64_t long_ago = now() - std::chrono::nanoseconds(kSlow).count();
	bool goes_on = false;
	unsigned slow = 0;
	{
		const std::lock_guard lock(mutex_);
		for (Worker &worker : workers_) {
			const int64_t since = worker.since;
			if (!worker.counted || since == 0)
				continue;
			if (since <= long_ago) {
				worker.counted = false;
				counted_--;
				slow++;
			} else {
				goes_on = true;
			}
		}
		slow_.count(begun_, slow, std::chrono::steady_clock::now());
	}
	if (closed_ || (goes_on && !is_set_.exchange(true)))
		watch_later();
}

void Gate::watch_later()
{
	set_timer(closed_ ? std::chrono::nanoseconds(1) : kSlow);
}

void Gate::set_timer(std::chrono::nanoseconds from_now) const
{
	itimerspec when{};
	when.it_value.tv_nsec = from_now.count();
	timerfd_settime(timer_.get(), 0, &when, nullptr);
}

} /* namespace vecext::scheduling */
