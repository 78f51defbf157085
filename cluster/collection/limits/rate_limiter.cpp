/*
 * rate_limiter.cpp: see rate_limiter.h.
 */
#include "collection/limits/rate_limiter.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <string>

#include "model/error.h"

namespace vecext::collection {

void RateLimiter::refill(double per_minute)
{
	const auto now = std::chrono::steady_clock::now();
	if (capacity_ != per_minute) { /* a new limit starts with a full bucket */
		capacity_ = tokens_ = per_minute;
	} else {
		const double seconds = std::chrono::duration<double>(now - last_).count();
		tokens_ = std::min(capacity_, tokens_ + seconds * per_minute / 60);
	}
	last_ = now;
}

void RateLimiter::give_back(uint64_t cost)
{
	const std::lock_guard lock(mutex_);
	tokens_ = std::min(capacity_, tokens_ + static_cast<double>(cost));
}

void RateLimiter::take(const char *kind, std::optional<uint64_t> per_minute, uint64_t cost)
{
	if (!per_minute)
		return;
	const std::lock_guard lock(mutex_);
	const auto limit = static_cast<double>(*per_minute);
	refill(limit);
	const auto wanted = static_cast<double>(cost);
	if (wanted <= tokens_) {
		tokens_ -= wanted;
		return;
	}
	const std::string head = std::string(kind) + " rate limit exceeded";
	if (cost > *per_minute)
		throw model::Error(model::ErrorKind::kRateLimited,
						   head + ", request larger than rate limiter capacity, please try to split your request");
	const double wait = std::ceil((wanted - tokens_) * 60 / limit);
	char text[128];
	snprintf(text, sizeof(text), ": Operation requires %llu tokens but only %.1f were available. Retry after %.0fs",
			 static_cast<unsigned long long>(cost), tokens_, wait);
	model::Error error(model::ErrorKind::kRateLimited, head + text);
	error.retry_after_seconds = wait;
	throw error;
}

} /* namespace vecext::collection */
