/*
 * cluster_routes.cpp: /cluster: peers, telemetry, metadata keys and settings.
 *
 * A single node tells its status and settings, and answers the others with 405 whatever they ask.
 */

#include "api/common/cluster_answers.h"
#include "api/rest/decode.h"
#include "api/rest/encode_cluster.h"
#include "api/rest/encode_cluster_telemetry.h"
#include "api/rest/handler.h"
#include "api/rest/parameters.h"
#include "api/rest/service_routes.h"
#include "api/rest/url.h"
#include "model/text.h"

namespace vecext::api::rest {

namespace {

using auth::Need;
using dispatch::Dispatcher;
using http::Method;

/* In bytes. Every peer keeps all keys and values in memory. */
constexpr size_t kLongestMetadataKey = 1024, kLargestMetadataValue = 1 << 20;

Answer cluster_status(Dispatcher &dispatcher)
{
	const std::optional<model::ClusterStatus> status = dispatcher.cluster_status();
	if (!status)
		return {Answer::kResult, R"({"status":"disabled"})"};
	return result_of(write_cluster_status, *status);
}

Answer cluster_telemetry(const Service &service, const Call &call)
{
	if (!service.settings.cluster.enabled)
		throw standalone_error();
	const ClusterTelemetryParts parts{.shards = query_integer(call, "details_level", 0).value_or(0) >= 3,
									  .peers = call.access.global() != auth::GlobalAccess::kNone};
	const dispatch::Timeout timeout = query_integer(call, "timeout", 1);
	return result_of(write_cluster_telemetry,
					 service.dispatcher->cluster_telemetry(visible_collections(service, call.access), timeout), parts);
}

model::PeerId peer_in_path(const Call &call)
{
	const std::string &text = call.path("peer_id");
	if (const auto peer = model::parse_number<model::PeerId>(text))
		return *peer;
	throw model::Error(model::ErrorKind::kMalformed, "Deserialize error in path parameters: peer_id: invalid value `" +
														 encode_percent(text) + "`, expected an unsigned integer");
}

Answer remove_peer(Dispatcher &dispatcher, const Call &call)
{
	const model::PeerId peer = peer_in_path(call);
	const bool force = query_flag(call, "force", false);
	dispatcher.remove_peer(peer, force, query_integer(call, "timeout", 1));
	return {Answer::kResult, "true"};
}

Answer recover_peer(Dispatcher &dispatcher, const Call &)
{
	dispatcher.recover_peer();
	return {Answer::kResult, "true"};
}

const std::string &metadata_key(const Call &call)
{
	const auto invalid = [](const std::string &problem) {
		return model::Error(model::ErrorKind::kValidation,
							"Validation error in path parameters: [key: " + problem + "]");
	};
	const std::string &key = call.path("key");
	if (key.size() > kLongestMetadataKey)
		throw invalid("name of " + std::to_string(key.size()) + " bytes invalid, must be at most " +
					  std::to_string(kLongestMetadataKey));
	if (!simdjson::validate_utf8(key))
		throw invalid("value " + encode_percent(key) + " invalid, must be UTF-8");
	return key;
}

Answer list_metadata_keys(Dispatcher &dispatcher, const Call &)
{
	JsonWriter out;
	out.begin_array();
	for (const std::string &key : dispatcher.metadata_keys())
		out.text(key);
	out.end_array();
	return result(out);
}

Answer get_metadata_key(Dispatcher &dispatcher, const Call &call)
{
	return {Answer::kResult, dispatcher.metadata_value(metadata_key(call)).value_or("null")};
}

/* `wait` is accepted: the change holds when the answer is sent. */
Answer change_metadata_key(Dispatcher &dispatcher, const Call &call, std::optional<model::JsonText> value)
{
	query_flag(call, "wait", false);
	dispatcher.set_metadata_value(metadata_key(call), std::move(value));
	return {Answer::kResult, "true"};
}

Answer delete_metadata_key(Dispatcher &dispatcher, const Call &call)
{
	return change_metadata_key(dispatcher, call, std::nullopt);
}

/* An absent key reads as null, so null deletes. */
Answer put_metadata_key(Dispatcher &dispatcher, const Call &call)
{
	model::JsonText value = decoded(call, json_text);
	if (value == "null")
		return delete_metadata_key(dispatcher, call);
	if (value.size() > kLargestMetadataValue)
		throw model::wrong_input("A metadata value may have at most " + std::to_string(kLargestMetadataValue) +
								 " bytes, but this one has " + std::to_string(value.size()));
	return change_metadata_key(dispatcher, call, std::move(value));
}

/* Indexes are built by PostgreSQL, never by an outside service. */
Answer shared_indexing(const Call &)
{
	return {Answer::kResult, R"({"enabled":false,"configured":false})"};
}

bool decode_shared_indexing(const Node &root)
{
	for (const simdjson::dom::key_value_pair member : root.object())
		if (member.key != "enabled")
			root.malformed("unknown field `" + std::string(member.key) + "`, expected `enabled`");
	return root.required("enabled").boolean();
}

Answer switch_shared_indexing(const Call &call)
{
	query_flag(call, "wait", false);
	decoded(call, decode_shared_indexing);
	throw model::bad_request("No shared indexing service is configured: each node builds its own indexes");
}

} /* namespace */

std::vector<Route> cluster_routes(const std::shared_ptr<const Service> &service)
{
	const auto of_peer = [&service](Answer (*handler)(Dispatcher &, const Call &)) {
		return [service, handler](const Call &call) {
			if (!service->settings.cluster.enabled)
				throw standalone_error();
			return handler(*service->dispatcher, call);
		};
	};
	return {
		{Method::kGet, "/cluster", Need::kGlobalRead,
		 [service](const Call &) { return cluster_status(*service->dispatcher); }},
		{Method::kGet, "/cluster/telemetry", Need::kAnyAccess,
		 [service](const Call &call) { return cluster_telemetry(*service, call); }},
		{Method::kPost, "/cluster/recover", Need::kManage, of_peer(recover_peer)},
		{Method::kDelete, "/cluster/peer/{peer_id}", Need::kManage, of_peer(remove_peer)},
		{Method::kGet, "/cluster/settings/shared_indexing", Need::kGlobalRead, shared_indexing},
		{Method::kPut, "/cluster/settings/shared_indexing", Need::kManage, switch_shared_indexing},
		{Method::kGet, "/cluster/metadata/keys", Need::kGlobalRead, of_peer(list_metadata_keys)},
		{Method::kGet, "/cluster/metadata/keys/{key}", Need::kGlobalRead, of_peer(get_metadata_key)},
		{Method::kPut, "/cluster/metadata/keys/{key}", Need::kManage, of_peer(put_metadata_key)},
		{Method::kDelete, "/cluster/metadata/keys/{key}", Need::kManage, of_peer(delete_metadata_key)},
	};
}

} /* namespace vecext::api::rest */
