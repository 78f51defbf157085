/*
 * shard_routes.cpp: the routes that change shards, their keys and their places, or read one shard.
 *
 * A single node answers those that need a cluster with 405, whatever they ask.
 */

#include "api/common/cluster_answers.h"
#include "api/rest/decode.h"
#include "api/rest/decode_shards.h"
#include "api/rest/encode.h"
#include "api/rest/encode_cluster.h"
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

using ShardHandler = Answer (*)(Dispatcher &, const Call &);

/* ---- changes ---- */

template <auto Decode> Answer change_shards(Dispatcher &dispatcher, const Call &call)
{
	const dispatch::Timeout timeout = query_integer(call, "timeout", 1);
	dispatcher.change_shards(collection_of(call), decoded(call, Decode), timeout);
	return {Answer::kResult, "true"};
}

Answer list_shard_keys(Dispatcher &dispatcher, const Call &call)
{
	return result_of(write_shard_keys, dispatcher.shard_keys(collection_of(call)));
}

/* ---- one shard ---- */

model::ShardId shard_in_path(const Call &call)
{
	const std::string &text = call.path("shard_id");
	if (const auto shard = model::parse_number<model::ShardId>(text))
		return *shard;
	throw model::Error(model::ErrorKind::kMalformed,
					   "Deserialize error in path: can not parse \"" + encode_percent(text) + "\" to a u32");
}

template <class Request> struct ShardRead {
	Request request;
	model::ReadParams params;
};

/* The path names the shard, so a shard_key in the body is ignored. */
template <class Request> ShardRead<Request> shard_read(const Call &call, Request (*decode)(const Node &))
{
	const model::ShardId shard = shard_in_path(call);
	return decoded(call, [&](const Node &node) {
		ShardRead<Request> read{decode(node), read_params(call)};
		read.request.shard_key.reset();
		read.params.scope = model::ShardScope{shard, optional_expected_shard(node)};
		return read;
	});
}

Answer retrieve_in_shard(Dispatcher &dispatcher, const Call &call)
{
	const auto read = shard_read(call, decode_retrieve);
	return found_result(write_records, dispatcher.retrieve(collection_of(call), read.request, read.params));
}

Answer scroll_shard(Dispatcher &dispatcher, const Call &call)
{
	const auto read = shard_read(call, decode_scroll);
	return found_result(write_scroll_result, dispatcher.scroll(collection_of(call), read.request, read.params));
}

Answer count_in_shard(Dispatcher &dispatcher, const Call &call)
{
	const auto read = shard_read(call, decode_count);
	const uint64_t points = dispatcher.count(collection_of(call), read.request, read.params);
	return {Answer::kResult, model::json_object().unsigned_integer("count", points).take_object()};
}

Answer clean_shard(Dispatcher &dispatcher, const Call &call)
{
	const model::ShardId shard = shard_in_path(call);
	return result_of(write_update_result, dispatcher.clean_shard(collection_of(call), shard, update_params(call)));
}

/* ---- rebalancing ---- */

Answer start_rebalance(Dispatcher &dispatcher, const Call &call)
{
	const dispatch::Timeout timeout = query_integer(call, "timeout", 1);
	const auto request = call.request.body.empty() ? model::RebalanceRequest() : decoded(call, decode_rebalance);
	return result_of(write_rebalance, dispatcher.rebalance(request, timeout));
}

Answer last_rebalance(Dispatcher &dispatcher, const Call &)
{
	const std::optional<model::Rebalance> last = dispatcher.rebalance_status();
	return last ? result_of(write_rebalance, *last) : Answer{Answer::kResult, "null"};
}

Answer stop_rebalance(Dispatcher &dispatcher, const Call &call)
{
	return {Answer::kResult, dispatcher.stop_rebalance(query_integer(call, "timeout", 1)) ? "true" : "false"};
}

} /* namespace */

std::vector<Route> shard_routes(const std::shared_ptr<const Service> &service)
{
	const auto of_node = [&service](ShardHandler handler) {
		return [service, handler](const Call &call) { return handler(*service->dispatcher, call); };
	};
	const auto of_peer = [&service](ShardHandler handler) {
		return [service, handler](const Call &call) {
			if (!service->settings.cluster.enabled)
				throw standalone_error();
			return handler(*service->dispatcher, call);
		};
	};
	return {
		{Method::kPost, "/collections/{collection_name}/cluster", Need::kManage,
		 of_peer(change_shards<decode_shard_operation>)},
		{Method::kGet, "/collections/{collection_name}/shards", Need::kRead, of_node(list_shard_keys)},
		{Method::kPut, "/collections/{collection_name}/shards", Need::kManage,
		 of_peer(change_shards<decode_create_shard_key>)},
		{Method::kPost, "/collections/{collection_name}/shards/delete", Need::kManage,
		 of_peer(change_shards<decode_drop_shard_key>)},
		{Method::kPost, "/collections/{collection_name}/shards/{shard_id}/points", Need::kRead,
		 of_node(retrieve_in_shard)},
		{Method::kPost, "/collections/{collection_name}/shards/{shard_id}/points/count", Need::kRead,
		 of_node(count_in_shard)},
		{Method::kPost, "/collections/{collection_name}/shards/{shard_id}/points/scroll", Need::kRead,
		 of_node(scroll_shard)},
		{Method::kPost, "/collections/{collection_name}/shards/{shard_id}/cleanup", Need::kManage,
		 of_node(clean_shard)},
		{Method::kGet, "/cluster/rebalance", Need::kGlobalRead, of_peer(last_rebalance)},
		{Method::kPost, "/cluster/rebalance", Need::kManage, of_peer(start_rebalance)},
		{Method::kDelete, "/cluster/rebalance", Need::kManage, of_peer(stop_rebalance)},
	};
}

} /* namespace vecext::api::rest */
