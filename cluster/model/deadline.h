/*
 * deadline.h: a call ends at a time, or soon after nobody waits for it any more.
 */
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>

namespace vecext::model {

struct Deadline {
	using Time = std::chrono::steady_clock::time_point;

	constexpr Deadline() = default;
	constexpr Deadline(Time at, const std::atomic<bool> *flag = nullptr) : time(at), gone(flag) {}

	bool is_over() const { return (gone && *gone) || std::chrono::steady_clock::now() >= time; }
	Deadline not_after(Time other) const { return {std::min(time, other), gone}; }

	Time time = Time::max();
	const std::atomic<bool> *gone = nullptr; /* may be null; set by another thread; outlives the call */
};
inline constexpr Deadline kNoDeadline;

} /* namespace vecext::model */
