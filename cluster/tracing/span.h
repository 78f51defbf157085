/*
 * span.h: how any code says what it spends a request's time on.
 *
 * Each thread has a current span, or none. A new span is a child of the current one. Where there
 * is none, everything here does nothing. No call throws for lack of room; the recorder counts instead.
 *
 * A span is used by one thread at a time. Who starts a thread for a request hands current() on with
 * Within, and joins the thread before the request ends.
 */
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

#include "tracing/names.h"

namespace vecext::tracing {

class Recorder;

using Time = std::chrono::steady_clock::time_point;

enum class Kind : uint8_t { kInternal = 1, kServer, kClient }; /* OTLP's numbers */

/* Of a name or an attribute; the rest is cut off. */
inline constexpr size_t kMaxTextBytes = 2048;

/* Refers to a span while its trace lives, or to none. Keys have static storage, and texts are copied. */
struct SpanRef {
	Recorder *recorder = nullptr;
	uint32_t index = 0;

	explicit operator bool() const { return recorder != nullptr; }

	void set_text(const char *key, std::string_view text, size_t most = kMaxTextBytes) const;
	void set_number(const char *key, int64_t number) const;
	void set_flag(const char *key, bool flag) const;
	void fail(std::string_view message = {}) const; /* the first message stays */
	void end() const;                               /* a span that nobody ends, ends with its parent */

	SpanRef begin_child(std::string_view name, Kind kind = Kind::kInternal) const;
};

SpanRef current();

/* The same, for writing to it. None once the recorder is full: a parent that other threads share may be current then. */
SpanRef own_span();

/* Makes a span current for a scope. An empty one hides the scope from the trace. */
class Within {
public:
	explicit Within(SpanRef span);
	~Within();

	Within(const Within &) = delete;
	Within &operator=(const Within &) = delete;

private:
	const SpanRef before_;
};

/* Is current for a scope, and ends with it. It has failed if an exception ends it. */
class Span : public SpanRef {
public:
	explicit Span(std::string_view name, Kind kind = Kind::kInternal);
	explicit Span(SpanRef begun); /* perhaps by another thread */
	~Span();

	Span(const Span &) = delete;
	Span &operator=(const Span &) = delete;

private:
	const Within within_;
	const int exceptions_;
};

/* "shard 3", below the current span. */
SpanRef begin_shard(uint32_t shard);

/* Shorter waits get no span: nearly every request has some. */
inline constexpr std::chrono::microseconds kLeastWait{100};

/* A span "wait" until end() or the end of the scope. `what` has static storage: "connection". */
class Wait {
public:
	explicit Wait(const char *what);
	Wait(const char *what, Time since);
	~Wait() { end(); }

	Wait(const Wait &) = delete;
	Wait &operator=(const Wait &) = delete;

	void end();

private:
	SpanRef parent_;
	const char *what_;
	Time since_;
};

} /* namespace vecext::tracing */
