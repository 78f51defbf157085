/*
 * span.cpp: see span.h.
 */
#include "tracing/span.h"

#include <exception>
#include <string>
#include <utility>

#include "tracing/recorder.h"

namespace vecext::tracing {

namespace {

constinit thread_local SpanRef current_span;

} /* namespace */

void SpanRef::set_text(const char *key, std::string_view text, size_t most) const
{
	if (recorder)
		recorder->add(index, key, ValueType::kText, 0, text.substr(0, most));
}

void SpanRef::set_number(const char *key, int64_t number) const
{
	if (recorder)
		recorder->add(index, key, ValueType::kNumber, number, {});
}

void SpanRef::set_flag(const char *key, bool flag) const
{
	if (recorder)
		recorder->add(index, key, ValueType::kFlag, flag, {});
}

void SpanRef::fail(std::string_view message) const
{
	if (recorder)
		recorder->fail(index, message);
}

void SpanRef::end() const
{
	if (recorder)
		recorder->end(index, std::chrono::steady_clock::now());
}

SpanRef SpanRef::begin_child(std::string_view name, Kind kind) const
{
	return recorder ? recorder->begin(index, name, kind, std::chrono::steady_clock::now()) : SpanRef();
}

SpanRef current()
{
	return current_span;
}

SpanRef own_span()
{
	return current_span && current_span.recorder->size() < Recorder::kMaxSpans ? current_span : SpanRef();
}

Within::Within(SpanRef span) : before_(std::exchange(current_span, span)) {}

Within::~Within()
{
	current_span = before_;
}

Span::Span(std::string_view name, Kind kind) : Span(current_span.begin_child(name, kind)) {}

/* Beyond the recorder's limit the parent stays current, so that the trace's id is still passed on. */
Span::Span(SpanRef begun)
	: SpanRef(begun), within_(begun ? begun : current_span), exceptions_(begun ? std::uncaught_exceptions() : 0)
{
}

Span::~Span()
{
	if (recorder && std::uncaught_exceptions() > exceptions_)
		fail();
	end();
}

SpanRef begin_shard(uint32_t shard)
{
	return current_span ? current_span.begin_child("shard " + std::to_string(shard)) : SpanRef();
}

Wait::Wait(const char *what) : Wait(what, current_span ? std::chrono::steady_clock::now() : Time()) {}

Wait::Wait(const char *what, Time since) : parent_(current_span), what_(what), since_(since) {}

void Wait::end()
{
	const SpanRef parent = std::exchange(parent_, {});
	if (!parent)
		return;
	const Time now = std::chrono::steady_clock::now();
	if (now - since_ < kLeastWait)
		return;
	if (const SpanRef span = parent.recorder->begin(parent.index, "wait", Kind::kInternal, since_)) {
		span.set_text(kWaitsForKey, what_);
		parent.recorder->end(span.index, now);
	}
}

} /* namespace vecext::tracing */
