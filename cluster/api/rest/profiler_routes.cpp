/*
 * profiler_routes.cpp: the routes that show spans: slow requests, and a query with its plans.
 */
#include "api/common/lookup_access.h"
#include "api/rest/decode.h"
#include "api/rest/encode.h"
#include "api/rest/handler.h"
#include "api/rest/parameters.h"
#include "api/rest/service_routes.h"
#include "model/iso_time.h"
#include "telemetry/traces.h"

namespace vecext::api::rest {

namespace {

using auth::Need;
using http::Method;

void write_attributes(JsonWriter &out, const tracing::SpanRecord &span)
{
	out.begin_object("attributes");
	for (const tracing::Attribute &attribute : span.attributes) {
		if (attribute.key == tracing::kPlanKey)
			continue;
		out.name(attribute.key);
		if (attribute.type == tracing::ValueType::kText)
			out.text(attribute.text);
		else if (attribute.type == tracing::ValueType::kFlag)
			out.boolean(attribute.number != 0);
		else
			out.integer(attribute.number);
	}
	out.end_object();
}

/* Times are in seconds, and starts count from the root's. */
void write_span(JsonWriter &out, const std::vector<tracing::SpanRecord> &spans, size_t place)
{
	const tracing::SpanRecord &span = spans[place];
	out.begin_object();
	out.text("name", span.name);
	out.number("start", static_cast<double>(span.start - spans.front().start) / 1e9);
	out.number("duration", span.seconds());
	write_attributes(out, span);
	if (span.has_failed)
		out.text("error", span.error);
	if (const tracing::Attribute *plan = span.find(tracing::kPlanKey))
		out.raw("plan", plan->text);
	out.begin_array("children");
	for (size_t child = place + 1; child < spans.size(); child++)
		if (spans[child].parent == place)
			write_span(out, spans, child);
	out.end_array();
	out.end_object();
}

void write_trace_members(JsonWriter &out, const tracing::TraceRecord &trace)
{
	out.text("trace_id", tracing::hex_of(trace.id));
	out.name("spans");
	write_span(out, trace.spans, 0);
}

/* Qdrant tells whole milliseconds. */
void write_slow_request(JsonWriter &out, const telemetry::SlowRequest &request)
{
	using std::chrono::nanoseconds;
	const tracing::SpanRecord &root = request.root();
	const auto whole = std::chrono::floor<std::chrono::milliseconds>(nanoseconds(root.end - root.start));
	out.begin_object();
	out.text("collection_name", request.collection());
	out.number("duration", std::chrono::duration<double>(whole).count());
	out.text("datetime", model::iso_time(std::chrono::system_clock::time_point(nanoseconds(root.end))));
	out.text("request_name", request.kind);
	out.unsigned_integer("approx_count", request.count);
	out.raw("request_body", request.body);
	write_trace_members(out, *request.trace);
	out.end_object();
}

Answer slow_requests(const Service &service, const Call &call)
{
	constexpr uint64_t default_limit = 10;
	const uint64_t limit = query_integer(call, "limit", 0).value_or(default_limit);
	const std::string *kind = call.query("request");
	JsonWriter out;
	out.begin_object();
	out.name("requests");
	out.array(service.traces->slow_requests().longest(limit, kind ? *kind : ""), write_slow_request);
	out.end_object();
	return result(out);
}

/* Only the spans below its own are shown. Those before it belong to the check of the caller's token,
 * which may have read another collection. */
Answer inspect_query(const Service &service, const Call &call)
{
	const model::QueryRequest request = decoded(call, decode_query_request);
	require_lookups(call.access, call.visit, request, auth::Need::kReadAll);
	if (service.dispatcher->hides_rows(collection_of(call)))
		call.access.require(auth::Need::kManage, collection_of(call));
	const tracing::SpanRef query = tracing::current().begin_child("query");
	if (!query)
		throw model::internal("the request is not recorded");
	query.recorder->want_plans();
	std::vector<model::ScoredPoint> points;
	{
		const tracing::Span span(query);
		points = service.dispatcher->query(collection_of(call), request, read_params(call));
	}
	JsonWriter out;
	out.begin_object();
	out.name("points");
	write_scored_points(out, points);
	write_trace_members(out, query.recorder->record(query.index));
	out.end_object();
	return result(out);
}

} /* namespace */

/* Plans tell of all rows of a table, so they are for those who may read its snapshots. */
std::vector<Route> profiler_routes(const std::shared_ptr<const Service> &service)
{
	return {
		{Method::kGet, "/profiler/slow_requests", Need::kManage,
		 [service](const Call &call) { return slow_requests(*service, call); }},
		{Method::kPost, "/collections/{collection_name}/inspect/query", Need::kReadAll,
		 [service](const Call &call) { return inspect_query(*service, call); }},
	};
}

} /* namespace vecext::api::rest */
