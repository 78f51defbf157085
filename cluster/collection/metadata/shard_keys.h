/*
 * shard_keys.h: creates and deletes the shards of a key. All functions are pure, and throw in
 * Qdrant's words.
 */
#pragma once

#include "collection/metadata/placement.h"
#include "model/shard_operation.h"

namespace vecext::collection {

/* Ascending. */
std::vector<model::ShardId> shards_of_key(const model::Placement &shards, const std::optional<model::ShardKey> &key);

/* Throws if the key is unknown. */
std::vector<model::ShardId> shards_of_known_key(const model::CollectionMetadata &collection,
												const model::ShardKey &key);

/* Throws beyond the limit of shards. */
void add_shard(model::CollectionMetadata *collection, model::ShardId id, model::ShardPlacement shard);

void create_shard_key(const model::ClusterState &state, const model::CreateShardKey &request, const UnfitPeers &unfit,
					  model::CollectionMetadata *collection);
void drop_shard_key(const model::ShardKey &key, model::CollectionMetadata *collection);

} /* namespace vecext::collection */
