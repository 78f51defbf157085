/*
 * slow_requests.h: the longest requests of each kind since the start, for /profiler/slow_requests.
 *
 * Requests are equal if they have the same kind, collection and shortened body. Of equal ones the
 * longest is kept, and all are counted while it is listed. Safe to use from many threads.
 */
#pragma once

#include <map>
#include <memory>
#include <mutex>

#include "tracing/record.h"

namespace vecext::telemetry {

struct SlowRequest {
	std::string_view kind; /* static storage */
	std::string body;      /* JSON */
	std::shared_ptr<const tracing::TraceRecord> trace;
	uint64_t count = 1;

	const tracing::SpanRecord &root() const { return trace->spans.front(); }
	std::string collection() const { return root().text_of(tracing::kDbCollection); }
};

class SlowRequests {
public:
	static constexpr std::chrono::milliseconds kLeastDuration{50};
	static constexpr size_t kOfEachKind = 32;

	void add(SlowRequest request);

	/* The longest first, of the kinds whose names contain `kind`. */
	std::vector<SlowRequest> longest(size_t limit, std::string_view kind) const;

private:
	mutable std::mutex mutex_;
	std::map<std::string_view, std::vector<SlowRequest>> by_kind_;
};

/* The line of the slow log. It names the three spans that took the most time themselves, without their children. */
std::string slow_line(const tracing::TraceRecord &trace);

} /* namespace vecext::telemetry */
