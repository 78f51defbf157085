/*
 * collection_methods.cpp: collections, aliases and shards.
 */
#include "api/common/alias_access.h"
#include "api/common/cluster_answers.h"
#include "api/grpc/decode.h"
#include "api/grpc/decode_shards.h"
#include "api/grpc/encode.h"
#include "api/grpc/methods.h"
#include "collections_service.pb.h"
#include "model/error.h"

namespace vecext::api::grpc {

namespace {

using auth::Need;
using dispatch::Dispatcher;

template <class Request> dispatch::Timeout change_timeout(const Request &request)
{
	return decoded(request, decode_timeout<Request>);
}

/* A creation, unlike other changes, accepts 0. It means the default. */
dispatch::Timeout change_timeout(const pb::CreateCollection &request)
{
	return request.timeout() == 0 ? dispatch::Timeout() : request.timeout();
}

void list(Dispatcher &dispatcher, const Call &call, const pb::ListCollectionsRequest &,
		  pb::ListCollectionsResponse &response)
{
	for (const std::string &name : dispatcher.list_collections())
		if (call.access.sees(name))
			response.add_collections()->set_name(name);
}

void answer_aliases(const Call &call, const std::vector<model::AliasDescription> &aliases,
					pb::ListAliasesResponse &response)
{
	for (const model::AliasDescription &alias : aliases) {
		if (!sees_alias(call.access, alias))
			continue;
		pb::AliasDescription *out = response.add_aliases();
		out->set_alias_name(alias.alias);
		out->set_collection_name(alias.collection);
	}
}

/* A single node refuses whatever is asked. */
template <class Request>
auto shard_change(const std::shared_ptr<Dispatcher> &dispatcher,
				  model::ShardOperation (*decode)(const Request &, const Place &))
{
	return [dispatcher, decode](const Call &, const Request &request, auto &response) {
		if (!dispatcher->cluster_status())
			throw standalone_error();
		const dispatch::Timeout timeout = change_timeout(request);
		dispatcher->change_shards(request.collection_name(), decoded(request, decode), timeout);
		response.set_result(true);
	};
}

void list_shard_keys(Dispatcher &dispatcher, const pb::ListShardKeysRequest &request,
					 pb::ListShardKeysResponse &response)
{
	if (const auto keys = dispatcher.shard_keys(request.collection_name()))
		for (const model::ShardKey &key : *keys)
			encode(key, response.add_shard_keys()->mutable_key());
}

} /* namespace */

std::vector<Method> collection_methods(std::shared_ptr<Dispatcher> dispatcher)
{
	const auto &d = dispatcher;
	return {
		unary<pb::GetCollectionInfoRequest, pb::GetCollectionInfoResponse>(
			"/qdrant.Collections/Get", Need::kRead,
			[d](const Call &, const auto &request, auto &response) {
				encode(d->collection_info(request.collection_name()), response.mutable_result());
			}),
		unary<pb::ListCollectionsRequest, pb::ListCollectionsResponse>(
			"/qdrant.Collections/List", Need::kAnyAccess,
			[d](const Call &call, const auto &request, auto &response) { list(*d, call, request, response); }),
		unary<pb::CreateCollection, pb::CollectionOperationResponse>(
			"/qdrant.Collections/Create", Need::kManage,
			[d](const Call &, const auto &request, auto &response) {
				response.set_result(d->create_collection(
					request.collection_name(), decoded(request, decode_create_collection), change_timeout(request)));
			}),
		unary<pb::UpdateCollection, pb::CollectionOperationResponse>(
			"/qdrant.Collections/Update", Need::kManage,
			[d](const Call &, const pb::UpdateCollection &request, auto &response) {
				const dispatch::Timeout timeout = change_timeout(request);
				response.set_result(d->update_collection(request.collection_name(),
														 decoded(request, decode_update_collection), timeout));
			}),
		unary<pb::DeleteCollection, pb::CollectionOperationResponse>(
			"/qdrant.Collections/Delete", Need::kManage,
			[d](const Call &, const pb::DeleteCollection &request, auto &response) {
				const dispatch::Timeout timeout = change_timeout(request);
				response.set_result(d->delete_collection(request.collection_name(), timeout));
			}),
		unary<pb::ChangeAliases, pb::CollectionOperationResponse>(
			"/qdrant.Collections/UpdateAliases", Need::kManage,
			[d](const Call &, const pb::ChangeAliases &request, auto &response) {
				const dispatch::Timeout timeout = change_timeout(request);
				response.set_result(d->update_aliases(decoded(request, decode_alias_actions), timeout));
			}),
		unary<pb::ListCollectionAliasesRequest, pb::ListAliasesResponse>(
			"/qdrant.Collections/ListCollectionAliases", Need::kRead,
			[d](const Call &call, const auto &request, auto &response) {
				answer_aliases(call, d->collection_aliases(request.collection_name()), response);
			}),
		unary<pb::ListAliasesRequest, pb::ListAliasesResponse>(
			"/qdrant.Collections/ListAliases", Need::kAnyAccess,
			[d](const Call &call, const auto &, auto &response) { answer_aliases(call, d->list_aliases(), response); }),
		unary<pb::CollectionClusterInfoRequest, pb::CollectionClusterInfoResponse>(
			"/qdrant.Collections/CollectionClusterInfo", Need::kRead,
			[d](const Call &, const auto &request, auto &response) {
				encode(d->collection_cluster_info(request.collection_name()), &response);
			}),
		unary<pb::CollectionExistsRequest, pb::CollectionExistsResponse>(
			"/qdrant.Collections/CollectionExists", Need::kRead,
			[d](const Call &, const auto &request, auto &response) {
				response.mutable_result()->set_exists(d->collection_exists(request.collection_name()));
			}),
		unary<pb::UpdateCollectionClusterSetupRequest, pb::UpdateCollectionClusterSetupResponse>(
			"/qdrant.Collections/UpdateCollectionClusterSetup", Need::kManage, shard_change(d, decode_shard_operation)),
		unary<pb::CreateShardKeyRequest, pb::CreateShardKeyResponse>(
			"/qdrant.Collections/CreateShardKey", Need::kManage, shard_change(d, decode_create_shard_key)),
		unary<pb::DeleteShardKeyRequest, pb::DeleteShardKeyResponse>(
			"/qdrant.Collections/DeleteShardKey", Need::kManage, shard_change(d, decode_delete_shard_key)),
		unary<pb::ListShardKeysRequest, pb::ListShardKeysResponse>(
			"/qdrant.Collections/ListShardKeys", Need::kRead,
			[d](const Call &, const auto &request, auto &response) { list_shard_keys(*d, request, response); }),
	};
}

} /* namespace vecext::api::grpc */
