/*
 * decode_shards.h: the requests that change shards. See decode.h for errors.
 */
#pragma once

#include "api/grpc/messages.h"
#include "api/grpc/place.h"
#include "model/shard_operation.h"

namespace vecext::api::grpc {

model::ShardOperation decode_shard_operation(const pb::UpdateCollectionClusterSetupRequest &request,
											 const Place &place);
model::ShardOperation decode_create_shard_key(const pb::CreateShardKeyRequest &request, const Place &place);
model::ShardOperation decode_delete_shard_key(const pb::DeleteShardKeyRequest &request, const Place &place);

} /* namespace vecext::api::grpc */
