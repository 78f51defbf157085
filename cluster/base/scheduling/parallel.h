/*
 * parallel.h: independent pieces of work side by side.
 */
#pragma once

#include <algorithm>
#include <atomic>
#include <exception>
#include <functional>
#include <mutex>

#include "tracing/span.h"

namespace vecext::scheduling {

/* Calls `run`, which must not throw, here and in `helpers` other threads, or in as many as can be had.
 * They have the caller's cores and priority. Calls may be nested. */
void run_with_helpers(size_t helpers, const std::function<void()> &run);

/* Calls work(0) .. work(n - 1), at most `width` at a time, the calling thread among
 * them. Throws the first exception, after all have ended. The caller's span is current in all. */
template <class Work> void run_parallel(size_t n, size_t width, const Work &work)
{
	std::atomic<size_t> next = 0;
	std::mutex mutex;
	std::exception_ptr failure;
	const tracing::SpanRef span = tracing::current();
	const auto run = [&] {
		const tracing::Within within(span);
		for (size_t i = next++; i < n; i = next++) {
			try {
				work(i);
			} catch (...) {
				const std::lock_guard lock(mutex);
				if (!failure)
					failure = std::current_exception();
			}
		}
	};
	if (const size_t threads = std::min(n, width); threads > 1)
		run_with_helpers(threads - 1, std::cref(run));
	else
		run();
	if (failure)
		std::rethrow_exception(failure);
}

} /* namespace vecext::scheduling */
