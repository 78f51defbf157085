/*
 * waiting_line.h: threads that wait for what others give back, first come first served.
 *
 * Who comes while something is free takes it, though others wait: to wake one of them
 * takes longer than many a use. But a thread that goes on from use to use, or many that
 * take turns, could pass by the others for ever that way. So nobody is passed by once
 * the first in line has waited for kMostPassedBy: who comes then lines up, too.
 *
 * Not locked: who uses it does that, by the mutex that it waits with.
 */
#pragma once

#include <chrono>
#include <condition_variable>
#include <list>
#include <mutex>

namespace vecext::scheduling {

class WaitingLine {
public:
	using Time = std::chrono::steady_clock::time_point;

	/* Long beside a search, so that under load most threads go on without a wake-up. */
	static constexpr auto kMostPassedBy = std::chrono::milliseconds(20);

	/* Of a thread, while it waits. The next one is called when the first leaves. */
	class Place {
	public:
		Place(WaitingLine *line, Time now);
		~Place();
		Place(const Place &) = delete;
		Place &operator=(const Place &) = delete;

		/* Only the first takes what is free. */
		bool is_first() const { return line_->places_.front() == this; }

		/* Until it is called, at the latest until then; perhaps for less. */
		void wait(std::unique_lock<std::mutex> &lock, Time until) { called_.wait_until(lock, until); }

	private:
		friend class WaitingLine;

		WaitingLine *const line_;
		const Time since_;
		const std::list<Place *>::iterator at_;
		std::condition_variable called_;
	};

	/* Whether one who comes now may take what is free. */
	bool lets_pass(Time now) const { return places_.empty() || now - places_.front()->since_ < kMostPassedBy; }

	/* Something has become free. */
	void call_first();

private:
	std::list<Place *> places_;
};

} /* namespace vecext::scheduling */
