/*
 * request_trace.h: the root span of a REST request.
 */
#pragma once

#include "api/http/message.h"
#include "tracing/trace.h"

namespace vecext::api::rest {

class RequestTrace {
public:
	explicit RequestTrace(const http::Request &request); /* which outlives it */

	tracing::TraceId id() const { return trace_.id(); }

	/* Health checks, scrapes, unknown routes and callers without a key leave no trace. */
	void finish(std::string_view method, const http::Response &response);

private:
	const http::Request &request_;
	std::string joined_state_;
	tracing::Trace trace_;
};

} /* namespace vecext::api::rest */
