/*
 * request_trace.cpp: see request_trace.h.
 */
#include "api/rest/request_trace.h"

#include "api/common/short_body.h"

namespace vecext::api::rest {

namespace {

/* Several traceparent headers contradict each other, but several tracestate headers are one list. */
tracing::Arrival arrival_of(const http::Request &request, std::string *state)
{
	tracing::Arrival arrival{.waits_since = request.waits_since};
	size_t parents = 0;
	for (const auto &header : request.headers) {
		const std::string_view name = header.first, value = header.second;
		if (name == "traceparent")
			arrival.traceparent = parents++ == 0 ? value : "";
		else if (name == "tracestate" && !value.empty())
			state->append(state->empty() ? "" : ",").append(value);
		else if (name == "x-request-id")
			arrival.request_id = value;
	}
	arrival.tracestate = *state;
	return arrival;
}

/* All but the last need no key, so anybody could fill the queue with them. */
bool is_probe(std::string_view route)
{
	return route == "/" || route.starts_with("/dashboard") || route == "/healthz" || route == "/livez" ||
		   route == "/readyz" || route == "/metrics";
}

std::string_view profiled_kind(http::Method method, std::string_view route)
{
	constexpr std::string_view collection = "/collections/{collection_name}/";
	const std::string_view rest = route.starts_with(collection) ? route.substr(collection.size()) : "";
	if (rest == "facet")
		return "facet";
	if (!rest.starts_with("points"))
		return "";
	if (rest == "points/scroll")
		return "scroll";
	if (rest == "points/count")
		return "count";
	if (rest == "points/{id}" || (rest == "points" && method == http::Method::kPost))
		return "retrieve";
	for (const char *search : {"points/query", "points/search", "points/recommend", "points/discover"})
		if (rest.starts_with(search))
			return "query";
	return "points-update";
}

/* A mistake of the client is not listed, but a timeout is. */
tracing::Description description_of(const http::Request &request, const http::Response &response)
{
	const bool is_mistake = response.status >= 400 && response.status < 500 && response.status != 408;
	const std::string_view kind = is_mistake ? "" : profiled_kind(request.method, response.endpoint);
	return {kind, kind.empty() ? "" : short_body(request.body)};
}

} /* namespace */

RequestTrace::RequestTrace(const http::Request &request)
	: request_(request), trace_(arrival_of(request, &joined_state_))
{
}

void RequestTrace::finish(std::string_view method, const http::Response &response)
{
	if (response.endpoint.empty() || is_probe(response.endpoint))
		return;
	const tracing::SpanRef root = trace_.root();
	trace_.recorder().rename(root.index, method, response.endpoint);
	root.set_text(tracing::kHttpMethod, method);
	root.set_text(tracing::kHttpRoute, response.endpoint);
	root.set_number(tracing::kHttpStatus, response.status);
	if (response.status >= 500)
		root.fail();
	trace_.finish([this, &response] { return description_of(request_, response); });
}

} /* namespace vecext::api::rest */
