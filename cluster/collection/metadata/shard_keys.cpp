/*
 * shard_keys.cpp: see shard_keys.h.
 */
#include "collection/metadata/shard_keys.h"

#include <fmt/core.h>

#include <algorithm>

#include "collection/metadata/placement.h"
#include "collection/metadata/migration_steps.h"
#include "collection/metadata/transfers.h"
#include "model/error.h"

namespace vecext::collection {

using model::CollectionMetadata;
using model::PeerId;
using model::ShardId;

namespace {

void require_custom_sharding(const CollectionMetadata &collection, const char *action)
{
	if (collection.config.sharding_method != model::ShardingMethod::kCustom)
		throw model::bad_request(fmt::format("Shard Key cannot be {} with Auto sharding method", action));
}

void require_room_for(const CollectionMetadata &collection, uint64_t more_shards)
{
	if (collection.shards.size() + more_shards > model::kMaxShards)
		throw model::bad_request(fmt::format("Collection {} has {} shards and cannot get {} more; the limit is {}",
											 collection.name, collection.shards.size(), more_shards,
											 model::kMaxShards));
}

std::vector<PeerId> peers_for_key(const model::ClusterState &state, const model::CreateShardKey &request,
								  const UnfitPeers &unfit)
{
	if (!request.placement)
		return peers_for_shards(state, unfit);
	if (request.placement->empty())
		throw model::bad_request(
			fmt::format("Sharding key {} placement cannot be empty. If you want to use random placement, do not "
						"specify placement",
						model::quoted(request.key)));
	std::vector<PeerId> peers;
	for (const PeerId peer : *request.placement) {
		require_peer(state, peer);
		if (std::ranges::find(peers, peer) == peers.end())
			peers.push_back(peer);
	}
	return peers;
}

} /* namespace */

std::vector<ShardId> shards_of_key(const model::Placement &shards, const std::optional<model::ShardKey> &key)
{
	std::vector<ShardId> ids;
	for (const auto &shard : shards)
		if (shard.second.key == key)
			ids.push_back(shard.first);
	return ids;
}

std::vector<ShardId> shards_of_known_key(const CollectionMetadata &collection, const model::ShardKey &key)
{
	std::vector<ShardId> ids = shards_of_key(collection.shards, key);
	if (ids.empty())
		throw model::bad_request(
			fmt::format("Sharding key {} does not exist for collection {}", model::quoted(key), collection.name));
	return ids;
}

void add_shard(CollectionMetadata *collection, ShardId id, model::ShardPlacement shard)
{
	require_room_for(*collection, 1);
	if (id > INT32_MAX || collection->shards.contains(id))
		throw model::bad_request(fmt::format("Collection {} cannot get a new shard {}", collection->name, id));
	for (const auto &replica : shard.replicas)
		renew_table(collection, &shard, replica.first);
	shard.routing = ++collection->sharding.last_stamp; /* an earlier shard may have had the id */
	if (shard.key)
		collection->sharding.last_shard = std::max(collection->sharding.last_shard, id);
	collection->shards[id] = std::move(shard);
}

void create_shard_key(const model::ClusterState &state, const model::CreateShardKey &request, const UnfitPeers &unfit,
					  CollectionMetadata *collection)
{
	require_custom_sharding(*collection, "created");
	if (!shards_of_key(collection->shards, request.key).empty())
		throw model::bad_request(fmt::format("Sharding key {} already exists for collection {}",
											 model::quoted(request.key), collection->name));
	const model::CollectionConfig &config = collection->config;
	const auto count = request.ids.empty() ? request.shards_number.value_or(config.shard_number)
										   : static_cast<uint32_t>(request.ids.size());
	require_room_for(*collection, count);
	const uint32_t factor = request.is_partial ? 1 : request.replication_factor.value_or(config.replication_factor);
	model::Placement shards = place_shards(state, count, factor, peers_for_key(state, request, unfit), unfit);
	if (!request.placement)
		add_listeners(state, factor, &shards);
	for (auto &placed : shards) {
		placed.second.key = request.key;
		placed.second.is_filling = request.is_partial;
		placed.second.key_replicas = request.replication_factor.value_or(0);
		if (request.placement)
			placed.second.homes = {request.placement->begin(), request.placement->end()};
		add_shard(collection, request.ids.empty() ? collection->sharding.last_shard + 1 : request.ids[placed.first],
				  std::move(placed.second));
	}
}

void drop_shard_key(const model::ShardKey &key, CollectionMetadata *collection)
{
	require_custom_sharding(*collection, "removed");
	for (const ShardId id : shards_of_known_key(*collection, key))
		collection->shards.erase(id);
	forget_deleted_shards(collection);
}

} /* namespace vecext::collection */
