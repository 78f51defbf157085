/*
 * adds_rows.h: whether a thread's statements write new rows, or new versions of rows.
 *
 * postgres::RoomClaim says so, and the pool records the connections that such a thread takes.
 * run_parallel() hands it to its helpers.
 */
#pragma once

#include <utility>

namespace vecext::scheduling {

class AddsRows {
public:
	explicit AddsRows(bool value) : outer_(std::exchange(current(), value)) {}
	AddsRows(const AddsRows &) = delete;
	AddsRows &operator=(const AddsRows &) = delete;
	~AddsRows() { current() = outer_; }

	static bool holds() { return current(); }

private:
	static bool &current()
	{
		thread_local bool value = false;
		return value;
	}

	bool outer_;
};

} /* namespace vecext::scheduling */
