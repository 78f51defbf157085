/*
 * router.cpp: from a request to its route and back to an answer.
 */
#include <algorithm>
#include <charconv>
#include <utility>

#include "api/common/input_memory.h"
#include "api/error_status.h"
#include "api/rest/encode_usage.h"
#include "api/rest/late_parts.h"
#include "api/rest/route.h"
#include "api/rest/url.h"
#include "base/scheduling/caller.h"
#include "model/error.h"
#include "model/json_writer.h"
#include "model/names.h"
#include "model/update.h"
#include "tracing/span.h"

namespace vecext::api::rest {

using model::JsonWriter;

namespace {

using Clock = std::chrono::steady_clock;
using Segments = std::vector<std::string_view>;

/* "/collections/x" has two, "/" an empty one. */
Segments segments_of(std::string_view path)
{
	Segments segments;
	while (!path.empty()) {
		path.remove_prefix(1);
		const size_t end = std::min(path.find('/'), path.size());
		segments.push_back(path.substr(0, end));
		path.remove_prefix(end);
	}
	return segments;
}

bool is_parameter(std::string_view pattern)
{
	return pattern.size() >= 2 && pattern.front() == '{';
}

constexpr std::string_view kRestMark = "...}";

bool matches(const Segments &pattern, const Segments &given)
{
	const auto fits = [](std::string_view wanted, std::string_view segment) {
		return is_parameter(wanted) ? !segment.empty() : wanted == segment;
	};
	if (given.size() != pattern.size() && (given.size() < pattern.size() || !pattern.back().ends_with(kRestMark)))
		return false;
	return std::equal(pattern.begin(), pattern.end(), given.begin(), fits);
}

std::vector<std::pair<std::string_view, std::string>> parameters_of(const Segments &pattern, const Segments &given)
{
	std::vector<std::pair<std::string_view, std::string>> parameters;
	for (size_t i = 0; i < pattern.size(); i++) {
		if (!is_parameter(pattern[i]))
			continue;
		const bool takes_rest = pattern[i].ends_with(kRestMark);
		const std::string_view last = takes_rest ? given.back() : given[i]; /* all segments lie in one path */
		parameters.emplace_back(pattern[i].substr(1, pattern[i].size() - 1 - (takes_rest ? kRestMark.size() : 1)),
								decode_percent({given[i].data(), last.data() + last.size()}));
	}
	return parameters;
}

/* "/" stays; others lose their trailing slashes. */
std::string_view trimmed(std::string_view path)
{
	while (path.size() > 1 && path.back() == '/')
		path.remove_suffix(1);
	return path;
}

double seconds_since(Clock::time_point start)
{
	return std::chrono::duration<double>(Clock::now() - start).count();
}

std::string envelope(const Answer &answer, const model::RequestUsage &usage, Clock::time_point start)
{
	JsonWriter out;
	out.reserve(answer.text.size() + 80);
	out.begin_object();
	if (answer.kind == Answer::kResult)
		out.raw("result", answer.text);
	out.text("status", answer.kind == Answer::kAccepted ? "accepted" : "ok");
	out.number("time", seconds_since(start));
	write_request_usage(out, usage);
	out.end_object();
	return out.take();
}

http::Response to_response(Answer &&answer, const model::RequestUsage &usage, Clock::time_point start)
{
	if (answer.file)
		return *std::move(answer.file);
	http::Response response;
	response.status = answer.kind == Answer::kAccepted ? 202 : answer.status;
	response.content_type = std::move(answer.content_type);
	response.body = answer.kind == Answer::kBare ? std::move(answer.text) : envelope(answer, usage, start);
	if (answer.late) {
		answer.late->set_outline(std::exchange(response.body, {}));
		response.source = std::move(answer.late);
	}
	return response;
}

http::Response error_response(const model::Error &error, Clock::time_point start)
{
	JsonWriter out;
	out.begin_object();
	out.begin_object("status");
	out.text("error", error.what());
	out.end_object();
	out.number("time", seconds_since(start));
	out.end_object();
	http::Response response;
	response.status = http_status(error.kind());
	if (response.status >= 500)
		tracing::current().fail(error.what());
	response.content_type = "application/json";
	response.body = out.take();
	if (error.sqlstate().size() == 5)
		response.headers.emplace_back("X-Sqlstate", error.sqlstate());
	if (error.retry_after_seconds)
		response.headers.emplace_back("Retry-After", retry_after_header(*error.retry_after_seconds));
	return response;
}

http::Response plain_text(unsigned status, std::string text)
{
	http::Response response;
	response.status = status;
	response.content_type = "text/plain; charset=utf-8";
	response.body = std::move(text);
	return response;
}

/* "" where the route is about none. */
std::string_view collection_in(const std::vector<std::pair<std::string_view, std::string>> &parameters)
{
	for (const auto &[name, value] : parameters)
		if (name == "collection_name") {
			if (const auto problem = model::asked_name_problem(value))
				throw model::Error(model::ErrorKind::kValidation, "Validation error in path parameters: [" +
																	  std::string(name) + ": " + *problem + "]");
			return value;
		}
	return "";
}

/* A request with the header api-key is judged by it alone, even if it is empty. */
std::string_view authorization_of(const http::Request &request)
{
	for (const auto &[name, value] : request.headers)
		if (name == "api-key")
			return {};
	return request.header("authorization");
}

audit::Visit visit_of(audit::Log *log, const http::Request &request, const Route *route)
{
	if (!log || (route && route->need == auth::Need::kNothing))
		return {nullptr, {}, {}};
	return {log,
			{http::method_name(request.method), route ? route->pattern : "", request.path, request.body},
			{request.remote,
			 request.header("x-forwarded-for"),
			 {request.header("x-request-id"), request.header("x-tracing-id"), request.header("traceparent")}}};
}

/* The wrapper appends these to a path that its user may have written, so the last ones count. */
void identify_sql_session(const http::Request &request, bool needs_no_key, audit::Visit *visit)
{
	for (const auto &[name, value] : parse_query_string(request.query))
		if (name == "sql_role")
			visit->set_sql_role(value);
		else if (name == "sql_login" && needs_no_key && request.remote.empty())
			visit->identify_login(value);
}

} /* namespace */

const std::string &Call::path(std::string_view name) const
{
	for (const auto &[key, value] : path_parameters)
		if (key == name)
			return value;
	throw model::internal("route without the parameter " + std::string(name));
}

const std::string *Call::query(std::string_view name) const
{
	for (const auto &[key, value] : query_parameters)
		if (key == name)
			return &value;
	return nullptr;
}

Router::Router(std::vector<Route> routes, std::shared_ptr<const auth::Authenticator> authenticator,
			   std::shared_ptr<audit::Log> audit_log)
	: routes_(std::move(routes)), authenticator_(std::move(authenticator)), audit_log_(std::move(audit_log))
{
	for (const Route &route : routes_)
		patterns_.push_back(segments_of(route.pattern));
}

/* Fixed patterns stand before those with parameters in the table; the first wins. */
Router::Match Router::find(http::Method method, std::string_view path) const
{
	Match match;
	const Segments given = segments_of(path);
	for (size_t i = 0; i < routes_.size(); i++) {
		if (routes_[i].method != method || !matches(patterns_[i], given))
			continue;
		match.route = &routes_[i];
		match.parameters = parameters_of(patterns_[i], given);
		break;
	}
	return match;
}

std::optional<std::chrono::seconds> Router::change_patience(const http::Request &request) const
{
	const Match match = find(request.method, trimmed(request.path));
	if (!match.route || !auth::is_change(match.route->need))
		return std::nullopt;
	uint32_t seconds = model::kDefaultUpdateTimeout;
	for (const auto &[name, value] : parse_query_string(request.query))
		if (name == "timeout") /* what is no number the handler refuses */
			std::from_chars(value.data(), value.data() + value.size(), seconds);
	return std::chrono::seconds(seconds);
}

http::Response Router::handle(const http::Request &request) const
{
	const http::Method method = request.method == http::Method::kHead ? http::Method::kGet : request.method;
	const Match match = find(method, trimmed(request.path));
	return authorized(request, match, [&](const Call &call) { return match.route->handle(call); });
}

http::UploadDecision Router::admit_upload(const http::Request &head, std::optional<uint64_t> length) const
{
	std::shared_ptr<files::File> file;
	const Match match = find(head.method, trimmed(head.path));
	if (!match.route || !match.route->open_upload)
		return file;
	http::Response refusal = authorized(head, match, [&](const Call &call) {
		file = match.route->open_upload(call, length);
		return Answer();
	});
	return file ? http::UploadDecision(file) : std::move(refusal);
}

http::Response Router::authorized(const http::Request &request, const Match &match,
								  const std::function<Answer(const Call &)> &act) const
{
	const auto start = Clock::now();
	audit::Visit visit = visit_of(audit_log_.get(), request, match.route);
	std::string_view collection;
	try {
		if (audit_log_)
			identify_sql_session(request, authenticator_->is_open(), &visit);
		/* Who may not come in does not learn which routes there are. */
		const auth::Need need = match.route ? match.route->need : auth::Need::kAnyAccess;
		auth::Access access = auth::Access::full();
		if (need != auth::Need::kNothing) {
			auto authentication = authenticator_->authenticate(request.header("api-key"), authorization_of(request));
			if (auto *refusal = std::get_if<auth::Refusal>(&authentication)) {
				visit.deny("", refusal->text);
				return plain_text(refusal->http_status, refusal->text);
			}
			access = std::get<auth::Access>(authentication);
			if (!authenticator_->is_open())
				visit.identify(access.claims());
		}
		if (!match.route)
			return {.status = 404};
		const scheduling::Caller caller(access.claims());
		const Call call{request, access, match.parameters, parse_query_string(request.query), &visit};
		collection = collection_in(match.parameters);
		if (!collection.empty())
			tracing::current().set_text(tracing::kDbCollection, collection);
		access.require(need, collection);
		if (!request.upload) /* admit_upload() has recorded that */
			visit.allow(collection);
		model::RequestUsage usage;
		http::Response response;
		scheduling::within_memory(request_kind(need), [&] { response = to_response(act(call), usage, start); });
		response.endpoint = match.route->pattern;
		response.collection = collection;
		return response;
	} catch (const model::Error &error) {
		visit.fail(collection, error);
		http::Response response = error_response(error, start);
		response.endpoint = match.route ? match.route->pattern : std::string_view();
		return response;
	} catch (const std::exception &error) {
		http::Response response = error_response(model::internal(error.what()), start);
		response.endpoint = match.route ? match.route->pattern : std::string_view();
		return response;
	}
}

} /* namespace vecext::api::rest */
