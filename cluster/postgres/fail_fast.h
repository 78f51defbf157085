/*
 * fail_fast.h: for callers that can turn elsewhere while PostgreSQL restarts.
 */
#pragma once

namespace vecext::postgres {

/* While one lives, this thread's calls of a Pool do not wait for a lost server. They throw
 * ConnectionLost at once. */
class FailFast {
public:
	FailFast() { depth_++; }
	~FailFast() { depth_--; }

	FailFast(const FailFast &) = delete;
	FailFast &operator=(const FailFast &) = delete;

	static bool holds() { return depth_ > 0; }

private:
	static inline thread_local int depth_ = 0;
};

} /* namespace vecext::postgres */
