/*
 * visit.cpp: see visit.h.
 */
#include "audit/visit.h"

#include <simdjson.h>

#include <algorithm>

#include "audit/log.h"
#include "audit/operations.h"
#include "model/json_writer.h"
#include "model/text.h"

namespace vecext::audit {

namespace {

constexpr size_t kLongestText = 1024, kLongestHeader = 256;
constexpr size_t kMostCollections = 1000; /* one request must not fill the log */

/* A client chooses these bytes, and must not be able to make its entry huge or unreadable. */
void write_client_text(model::JsonWriter &out, std::string_view name, std::string_view value, size_t most)
{
	if (value.empty())
		return;
	while (most > 0 && most < value.size() && (value[most] & 0xC0) == 0x80) /* within a character */
		most--;
	std::string text(value.substr(0, most));
	if (!simdjson::validate_utf8(text))
		std::ranges::replace_if(
			text, [](unsigned char byte) { return byte >= 0x80; }, '?');
	out.text(name, text);
}

std::string_view client_of(const Origin &origin, const config::AuditSettings &settings)
{
	const std::string_view first = model::trimmed(origin.forwarded_for.substr(0, origin.forwarded_for.find(',')));
	return settings.trust_forwarded_headers && !first.empty() ? first : origin.remote;
}

std::string_view tracing_id_of(const Origin &origin)
{
	for (const std::string_view id : origin.tracing_ids)
		if (!id.empty())
			return id;
	return "";
}

/* Scrapes would bury all else. */
bool is_monitoring(const Target &target)
{
	return target.pattern == "/metrics" || target.pattern == "/telemetry" || target.pattern == "/cluster/telemetry";
}

} /* namespace */

void Visit::identify(const std::string &claims)
{
	auth_type_ = claims.empty() ? "ApiKey" : "Jwt";
	if (!log_ || claims.empty())
		return;
	simdjson::dom::parser parser;
	const auto token = parser.parse(claims);
	std::string_view subject;
	if (token["subject"].get(subject) == simdjson::SUCCESS || token["sub"].get(subject) == simdjson::SUCCESS)
		subject_ = subject;
}

void Visit::identify_login(std::string_view user)
{
	auth_type_ = "Sql";
	subject_ = user;
}

void Visit::allow(std::string_view collection)
{
	if (!log_ || is_monitoring(target_) || !allowed_.emplace(collection).second)
		return;
	if (allowed_.size() > kMostCollections)
		throw model::bad_request("With the audit log, a request may name at most " + std::to_string(kMostCollections) +
								 " collections");
	record("ok", collection, "");
}

void Visit::deny(std::string_view collection, std::string_view reason) const
{
	record("denied", collection, reason);
}

void Visit::fail(std::string_view collection, const model::Error &error) const
{
	if (error.kind() == model::ErrorKind::kForbidden && !is_monitoring(target_))
		deny(collection, error.what());
}

void Visit::record(std::string_view result, std::string_view collection, std::string_view error) const
{
	if (!log_)
		return;
	const std::string_view operation = operation_of(target_.http_method, target_.pattern, target_.body);
	model::JsonWriter out = model::json_object();
	if (!operation.empty())
		out.text("method", operation);
	if (log_->settings().log_api || operation.empty()) {
		write_client_text(out, "http_method", target_.http_method, kLongestHeader);
		write_client_text(out, "api", target_.path, kLongestText);
	}
	out.text("auth_type", auth_type_);
	write_client_text(out, "subject", subject_, kLongestText);
	write_client_text(out, "sql_role", sql_role_, kLongestHeader);
	write_client_text(out, "remote", client_of(origin_, log_->settings()), kLongestHeader);
	write_client_text(out, "collection", collection, kLongestText);
	write_client_text(out, "tracing_id", tracing_id_of(origin_), kLongestHeader);
	out.text("result", result);
	write_client_text(out, "error", error, kLongestText);
	log_->append(std::move(out));
}

} /* namespace vecext::audit */
