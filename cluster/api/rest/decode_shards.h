/*
 * decode_shards.h: bodies of the routes that change, read or rebalance shards. See decode.h for errors.
 */
#pragma once

#include "api/rest/json_reader.h"
#include "model/rebalance.h"
#include "model/shard_operation.h"

namespace vecext::api::rest {

model::ShardOperation decode_shard_operation(const Node &node);
model::CreateShardKey decode_create_shard_key(const Node &node);
model::DropShardKey decode_drop_shard_key(const Node &node);
model::RebalanceRequest decode_rebalance(const Node &node);

/* The shard that the hash_ring_filter of a request names. */
std::optional<model::ShardId> optional_expected_shard(const Node &object);

} /* namespace vecext::api::rest */
