/*
 * quota_routes.cpp: /quotas: how much of the node may be in use, and how much is.
 */
#include "api/rest/encode.h"
#include "api/rest/field_reader.h"
#include "api/rest/handler.h"
#include "api/rest/parameters.h"
#include "api/rest/service_routes.h"

namespace vecext::api::rest {

namespace {

using auth::Need;
using http::Method;
using Percent = std::optional<uint8_t>;

void write_percent(JsonWriter &out, std::string_view name, const Percent &percent)
{
	out.name(name);
	if (percent)
		out.unsigned_integer(*percent);
	else
		out.null();
}

model::QuotaConfig decode_quota(const Node &root)
{
	model::QuotaConfig config;
	const FieldReader read(root);
	describe(read, config);
	return config;
}

void write_quota_usage(JsonWriter &out, const model::QuotaUsage &usage)
{
	write_percent(out, "resident_memory_percent", usage.resident_memory_percent);
	write_percent(out, "disk_usage_percent", usage.disk_usage_percent);
}

void write_usage_by_peer(JsonWriter &out, const std::map<model::PeerId, model::PeerQuotaUsage> &peers)
{
	if (peers.empty())
		return;
	out.begin_object("peers");
	for (const auto &[id, peer] : peers) {
		out.begin_object(std::to_string(id));
		out.boolean("exceeded", peer.exceeded);
		write_quota_usage(out, peer.usage);
		out.end_object();
	}
	out.end_object();
}

Answer quotas(dispatch::Dispatcher &dispatcher)
{
	const model::QuotaUsage usage = dispatcher.quota_usage();
	JsonWriter out;
	out.begin_object();
	out.name("config");
	write_quota_config(out, dispatcher.quota_config());
	out.begin_object("usage");
	write_quota_usage(out, usage);
	out.end_object();
	write_usage_by_peer(out, dispatcher.quota_usage_by_peer());
	out.end_object();
	return result(out);
}

/* `wait` is accepted: the quota holds when the answer is sent. */
Answer change_quotas(dispatch::Dispatcher &dispatcher, const Call &call)
{
	query_flag(call, "wait", false);
	dispatcher.set_quota_config(decoded(call, decode_quota));
	JsonWriter out;
	out.boolean(true);
	return result(out);
}

} /* namespace */

void write_quota_config(JsonWriter &out, const model::QuotaConfig &config)
{
	out.begin_object();
	out.boolean("enabled", config.enabled);
	const auto write_if_set = [&out](std::string_view name, const Percent &percent) {
		if (percent)
			out.unsigned_integer(name, *percent);
	};
	write_if_set("max_resident_memory_percent", config.max_resident_memory_percent);
	write_if_set("max_disk_usage_percent", config.max_disk_usage_percent);
	write_if_set("release_margin_percent", config.release_margin_percent);
	out.end_object();
}

std::vector<Route> quota_routes(std::shared_ptr<const Service> service)
{
	return {
		{Method::kGet, "/quotas", Need::kGlobalRead, [service](const Call &) { return quotas(*service->dispatcher); }},
		{Method::kPut, "/quotas", Need::kManage,
		 [service](const Call &call) { return change_quotas(*service->dispatcher, call); }},
	};
}

} /* namespace vecext::api::rest */
