/*
 * service_routes.cpp: version, health, metrics, telemetry, logger.
 */
#include "api/rest/service_routes.h"

#include "api/rest/handler.h"
#include "api/rest/parameters.h"
#include "config/commit.h"
#include "config/load.h"
#include "config/version.h"
#include "logging/log.h"

namespace vecext::api::rest {

namespace {

using auth::Need;
using http::Method;

Answer plain(std::string text, unsigned status = 200)
{
	return {Answer::kBare, std::move(text), status, "text/plain; charset=utf-8"};
}

Answer json(std::string text)
{
	return {Answer::kResult, std::move(text), 200, "application/json"};
}

Answer version(const Service &service)
{
	JsonWriter out;
	out.begin_object();
	out.text("title", config::kTitle);
	out.text("version", service.settings.service.reported_version);
	if (!config::commit().empty())
		out.text("commit", config::commit());
	out.end_object();
	return {Answer::kBare, out.take(), 200, "application/json"};
}

Answer alive(const Call &)
{
	return plain("healthz check passed");
}

Answer readiness(const Service &service)
{
	return service.dispatcher->is_ready() ? plain("all shards are ready") : plain("some shards are not ready", 503);
}

Answer telemetry(const Service &service, const Call &call)
{
	TelemetryOptions options;
	options.details_level = query_integer(call, "details_level", 0).value_or(0);
	options.anonymize = query_flag(call, "anonymize", false);
	options.per_collection = query_flag(call, "per_collection", false);
	options.is_for_client_1_16 = call.request.header("user-agent").starts_with("python-client/1.16.");
	query_integer(call, "timeout", 1);
	return json(telemetry_json(service, call.access, options));
}

const char *format_name(config::LogFormat format)
{
	return format == config::LogFormat::kJson ? "json" : "text";
}

Answer logger_config(const Call &)
{
	const config::LoggerSettings settings = logging::current();
	JsonWriter out;
	out.begin_object();
	out.text("log_level", settings.log_level);
	out.text("format", format_name(settings.format));
	out.begin_object("on_disk");
	out.boolean("enabled", settings.on_disk.enabled);
	out.text("log_file", settings.on_disk.log_file);
	out.text("log_level", settings.on_disk.log_level.empty() ? settings.log_level : settings.on_disk.log_level);
	out.text("format", format_name(settings.on_disk.format));
	out.end_object();
	out.end_object();
	return result(out);
}

void read_format(const Node &object, config::LogFormat &format)
{
	if (const auto field = object.field("format"))
		format = field->word({"text", "json"}) == 1 ? config::LogFormat::kJson : config::LogFormat::kText;
}

/* The configuration alone names the file: whoever may call could otherwise have anything
 * written to that this process can write. */
void refuse_other_file(const Node &disk, const std::string &configured)
{
	if (const auto given = optional_text(disk, "log_file"); given && *given != configured)
		throw model::wrong_input("on_disk.log_file cannot be changed by a request, only in the configuration "
								 "(logger.on_disk.log_file)");
}

config::LoggerSettings decode_logger(const Node &root)
{
	config::LoggerSettings settings = logging::current();
	settings.log_level = optional_text(root, "log_level").value_or(settings.log_level);
	read_format(root, settings.format);
	if (const auto disk = root.field("on_disk")) {
		refuse_other_file(*disk, settings.on_disk.log_file);
		settings.on_disk.enabled = optional_bool(*disk, "enabled").value_or(settings.on_disk.enabled);
		if (settings.on_disk.enabled && settings.on_disk.log_file.empty())
			throw model::wrong_input("on_disk.enabled needs logger.on_disk.log_file in the configuration");
		settings.on_disk.log_level = optional_text(*disk, "log_level").value_or(settings.on_disk.log_level);
		read_format(*disk, settings.on_disk.format);
	}
	return settings;
}

Answer change_logger(const Call &call)
{
	try {
		logging::set_up(decoded(call, decode_logger));
	} catch (const config::ConfigError &error) {
		throw model::wrong_input(error.what());
	}
	return json("true");
}

bool works_in_recovery(const Route &route)
{
	constexpr std::string_view collection = "/collections/{collection_name}";
	if (route.pattern.starts_with("/cluster/snapshots"))
		return false;
	if (route.pattern == "/snapshots") /* a full snapshot reads every collection */
		return route.method != Method::kPost;
	if (!route.pattern.starts_with(collection))
		return true;
	const std::string_view rest = route.pattern.substr(collection.size());
	if (rest.empty())
		return route.method == Method::kDelete || route.method == Method::kPatch;
	if (rest.ends_with("/snapshots") || rest.ends_with("/{snapshot_name}"))
		return route.method == Method::kGet || route.method == Method::kDelete;
	return route.method == Method::kGet &&
		   (rest == "/exists" || rest == "/aliases" || rest == "/cluster" || rest == "/shards");
}

} /* namespace */

std::vector<Route> metrics_routes(std::shared_ptr<const Service> service)
{
	return {{Method::kGet, "/metrics", Need::kGlobalRead, [service](const Call &call) {
				 query_flag(call, "anonymize", false);
				 query_integer(call, "timeout", 1);
				 return plain(metrics_text(*service, query_flag(call, "per_collection", false)));
			 }}};
}

std::vector<Route> service_routes(std::shared_ptr<const Service> service)
{
	std::vector<Route> routes{
		{Method::kGet, "/", Need::kNothing, [service](const Call &) { return version(*service); }},
		{Method::kGet, "/healthz", Need::kNothing, alive},
		{Method::kGet, "/livez", Need::kNothing, alive},
		{Method::kGet, "/readyz", Need::kNothing, [service](const Call &) { return readiness(*service); }},
		{Method::kGet, "/telemetry", Need::kAnyAccess,
		 [service](const Call &call) { return telemetry(*service, call); }},
		{Method::kGet, "/logger", Need::kGlobalRead, logger_config},
		{Method::kPost, "/logger", Need::kManage, change_logger},
	};
	for (const std::vector<Route> &more :
		 {metrics_routes(service), quota_routes(service), issue_routes(service), cluster_routes(service),
		  shard_routes(service), profiler_routes(service), lock_routes(service), unsupported_routes()})
		routes.insert(routes.end(), more.begin(), more.end());
	return routes;
}

void restrict_to_recovery(std::vector<Route> &routes, const std::string &text)
{
	for (Route &route : routes)
		if (!works_in_recovery(route)) {
			route.handle = [text](const Call &) -> Answer { throw model::internal(text); };
			if (route.open_upload)
				route.open_upload = [text](const Call &, auto) -> std::shared_ptr<files::File> {
					throw model::internal(text);
				};
		}
}

} /* namespace vecext::api::rest */
