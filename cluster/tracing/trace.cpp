/*
 * trace.cpp: see trace.h.
 */
#include "tracing/trace.h"

#include <exception>

namespace vecext::tracing {

namespace {

constexpr size_t kMaxRequestIdBytes = 256;

std::atomic<Destination *> the_destination = nullptr;

Context sampled(const Context &caller)
{
	const Destination *destination = the_destination;
	const TraceId trace = caller.trace ? caller.trace : TraceId{random_id(), random_id()};
	return {trace, caller.span, destination && destination->policy.sampler.takes(trace, caller)};
}

/* A state means nothing without its trace. */
std::string_view state_of(const Arrival &arrival)
{
	return is_tracestate(arrival.tracestate) && parse_traceparent(arrival.traceparent).trace ? arrival.tracestate : "";
}

} /* namespace */

void set_destination(Destination *destination)
{
	the_destination = destination;
}

TraceId trace_for_postgres()
{
	const SpanRef span = current();
	if (!span || !span.recorder->is_sampled())
		return {};
	const Destination *destination = the_destination;
	return destination && destination->policy.names_sessions ? span.recorder->trace() : TraceId();
}

Trace::Trace(const Arrival &arrival)
	: Trace(sampled(parse_traceparent(arrival.traceparent)), state_of(arrival), arrival.waits_since)
{
	if (!arrival.request_id.empty())
		root().set_text(kRequestIdKey, arrival.request_id, kMaxRequestIdBytes);
}

Trace::Trace(const Context &caller, Time waits_since) : Trace(caller, {}, waits_since) {}

Trace::Trace(const Context &own, std::string_view state, Time waits_since)
	: recorder_(own, state, Kind::kServer, waits_since == Time() ? std::chrono::steady_clock::now() : waits_since),
	  within_(root())
{
	if (waits_since != Time())
		Wait("turn", waits_since).end();
}

void Trace::finish(const Describe &describe)
{
	root().end();
	if (Destination *destination = the_destination)
		destination->take_request(recorder_, describe);
}

Job::Job(std::string_view name, std::string_view collection)
	: recorder_({{random_id(), random_id()}}, {}, Kind::kInternal, std::chrono::steady_clock::now()), within_(root()),
	  exceptions_(std::uncaught_exceptions())
{
	recorder_.rename(0, name);
	if (!collection.empty())
		root().set_text(kDbCollection, collection);
}

Job::~Job()
{
	if (std::uncaught_exceptions() > exceptions_)
		root().fail();
	root().end();
	if (Destination *destination = the_destination)
		destination->take_job(recorder_);
}

} /* namespace vecext::tracing */
