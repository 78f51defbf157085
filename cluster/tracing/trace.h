/*
 * trace.h: where a trace begins, and who gets it at its end.
 *
 * Like the log, the Destination is one for the whole process.
 */
#pragma once

#include <functional>

#include "tracing/recorder.h"

namespace vecext::tracing {

/* A request as /profiler/slow_requests shows it. */
struct Description {
	std::string_view kind; /* static storage; "" for a request that is not listed */
	std::string body;      /* JSON */
};
using Describe = std::function<Description()>; /* called for slow requests only */

struct Policy {
	Sampler sampler;
	bool names_sessions = false; /* a sampled trace's id goes into PostgreSQL's application_name */
};

/* Called by the threads of requests. It neither waits nor throws. */
class Destination {
public:
	explicit Destination(Policy given) : policy(given) {}
	virtual ~Destination() = default;

	virtual void take_request(const Recorder &ended, const Describe &describe) = 0;
	virtual void take_job(const Recorder &ended) = 0;

	const Policy policy;
};

/* Null for none. It must outlive all traces that begin meanwhile. */
void set_destination(Destination *destination);

/* The id that the calling thread's statements show in PostgreSQL; mostly none. */
TraceId trace_for_postgres();

/* What came with a request. */
struct Arrival {
	std::string_view traceparent{}, tracestate{}, request_id{};
	Time waits_since{}; /* for its turn; unset if it did not */
};

/* Its root is the current span while it lives. */
class Trace {
public:
	explicit Trace(const Arrival &arrival); /* of a client's request */

	/* Of a peer's call. That peer has decided about sampling, and gets the spans back. */
	Trace(const Context &caller, Time waits_since);

	SpanRef root() { return {&recorder_, 0}; }
	Recorder &recorder() { return recorder_; }
	TraceId id() const { return recorder_.trace(); }

	/* Ends the root, and hands the request to the Destination. Without this call, nobody hears of it. */
	void finish(const Describe &describe);

private:
	Trace(const Context &own, std::string_view state, Time waits_since);

	Recorder recorder_;
	const Within within_;
};

/* Work that outlasts its request, such as an index build. It is a trace of its own, and always exported. */
class Job {
public:
	Job(std::string_view name, std::string_view collection);
	~Job();

	SpanRef root() { return {&recorder_, 0}; }

private:
	Recorder recorder_;
	const Within within_;
	const int exceptions_;
};

} /* namespace vecext::tracing */
