/*
 * cached_figure.h: a figure of the metrics that is read from PostgreSQL. Safe to use from many threads.
 */
#pragma once

#include <spdlog/spdlog.h>

#include <chrono>
#include <functional>
#include <mutex>
#include <optional>

#include "model/deadline.h"
#include "model/error.h"
#include "postgres/fail_fast.h"

namespace vecext::postgres {

template <class Figure> class CachedFigure {
public:
	using Query = std::function<Figure(model::Deadline)>;

	explicit CachedFigure(Query query) : query_(std::move(query)) {}

	/* Runs the query at most every 15 seconds, and waits a second for it. Others get the old figure meanwhile.
	 * If it fails, the last figure serves for five minutes, so that a busy moment does not reset an alert. */
	std::optional<Figure> read()
	{
		std::unique_lock lock(mutex_);
		const auto now = std::chrono::steady_clock::now();
		if (now < fresh_until_)
			return figure_;
		fresh_until_ = now + kPeriod;
		lock.unlock();
		std::optional<Figure> found = try_query(now + kPatience);
		lock.lock();
		if (found)
			usable_until_ = now + kLifetime;
		if (found || now > usable_until_)
			figure_ = std::move(found);
		return figure_;
	}

private:
	static constexpr std::chrono::seconds kPeriod{15}, kPatience{1}, kLifetime{300};

	std::optional<Figure> try_query(model::Deadline deadline) const
	{
		try {
			const FailFast fail_fast;
			return query_(deadline);
		} catch (const model::Error &error) {
			spdlog::debug("a metric cannot be read: {}", error.what());
			return std::nullopt;
		}
	}

	const Query query_;
	std::mutex mutex_;
	std::chrono::steady_clock::time_point fresh_until_, usable_until_;
	std::optional<Figure> figure_;
};

} /* namespace vecext::postgres */
