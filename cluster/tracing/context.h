/*
 * context.h: the ids of traces and spans, the W3C headers that carry them, and sampling.
 *
 * The parsers take any bytes. This layer depends on no other, so all may use it.
 */
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace vecext::tracing {

/* All zeros: none. */
struct TraceId {
	uint64_t high = 0, low = 0;

	explicit operator bool() const { return high != 0 || low != 0; }
	bool operator==(const TraceId &) const = default;
};

using SpanId = uint64_t; /* 0: none */

/* What a caller says about its span. */
struct Context {
	TraceId trace;
	SpanId span = 0;
	bool is_sampled = false;

	bool operator==(const Context &) const = default;
};

/* Version 00, and later ones by their first four fields. An empty Context for what is malformed. */
Context parse_traceparent(std::string_view header);
std::string traceparent_of(const Context &context);

/* Whether it may be passed on: 32 well-formed members and 512 bytes at most. */
bool is_tracestate(std::string_view header);

/* In lower case: 32 and 16 digits. */
std::string hex_of(TraceId id);
std::string hex_of(SpanId id);

uint64_t random_id(); /* never 0; not for secrets */

/* Decides at its beginning whether a trace is exported. */
struct Sampler {
	double ratio = 0;
	bool follows_sampled = false;   /* takes all that the caller has sampled */
	bool follows_unsampled = false; /* takes none that the caller has not */

	/* The share is chosen by the id, so servers with the same ratio agree. `caller` may be empty. */
	bool takes(TraceId trace, const Context &caller) const;
};

/* At most `most` bytes of valid UTF-8. Each byte that belongs to no character becomes a question mark. */
std::string valid_text(std::string_view bytes, size_t most = std::string_view::npos);

} /* namespace vecext::tracing */
