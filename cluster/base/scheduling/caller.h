/*
 * caller.h: on whose behalf a thread works.
 *
 * Each API names the caller once, where it has checked the token, so that no route can forget it.
 * run_parallel() hands it to its helpers.
 */
#pragma once

#include <string_view>
#include <utility>

namespace vecext::scheduling {

class Caller {
public:
	/* `claims` is a token's JSON, or "" without a token. It outlives the object. */
	explicit Caller(std::string_view claims) : outer_(std::exchange(current(), claims)) {}
	Caller(const Caller &) = delete;
	Caller &operator=(const Caller &) = delete;
	~Caller() { current() = outer_; }

	static std::string_view claims() { return current(); }

private:
	static std::string_view &current()
	{
		thread_local std::string_view claims;
		return claims;
	}

	std::string_view outer_;
};

} /* namespace vecext::scheduling */
