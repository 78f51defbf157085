/*
 * wanted_while.h: for calls whose answer can become useless while they wait, as when PostgreSQL freezes.
 */
#pragma once

#include <functional>
#include <utility>

#include "model/error.h"

namespace vecext::postgres {

class Unwanted : public model::Error {
public:
	Unwanted() : Error(model::ErrorKind::kUnavailable, "the answer of PostgreSQL is no longer needed") {}
};

/* While one lives, this thread's calls of Pool::run() throw Unwanted once the condition is false. A running
 * statement is cancelled, and its connection is closed without waiting for the server. So a write may still commit
 * later, and its caller must shut that out.
 *
 * Only calls that have waited for some milliseconds test the condition. They hold no lock of the pool then. */
class WantedWhile {
public:
	explicit WantedWhile(std::function<bool()> condition)
		: condition_(std::move(condition)), outer_(std::exchange(current_, this))
	{
	}
	~WantedWhile() { current_ = outer_; }

	WantedWhile(const WantedWhile &) = delete;
	WantedWhile &operator=(const WantedWhile &) = delete;

	static bool has_ended() { return current_ && !current_->condition_(); }

private:
	static inline thread_local const WantedWhile *current_ = nullptr;

	const std::function<bool()> condition_;
	const WantedWhile *const outer_;
};

} /* namespace vecext::postgres */
