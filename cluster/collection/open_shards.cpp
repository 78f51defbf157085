/*
 * open_shards.cpp: see open_shards.h.
 */
#include "collection/open_shards.h"

#include "collection/collection.h"
#include "shard/local_shard.h"
#include "shard/remote_shard.h"

namespace vecext::collection {

namespace {

using LocalShards = shard::ShardHolder::LocalShards;

std::shared_ptr<shard::LocalShard> find_local_shard(const LocalShards &shards, model::ShardId id)
{
	for (const auto &shard : shards)
		if (shard->id() == id)
			return shard;
	return nullptr;
}

LocalShards open_local_shards(const CollectionContext &context, const StoredCollection &stored,
							  const shard::ShardHolder *before)
{
	LocalShards shards;
	for (const shard::ShardState &state : stored.shards) {
		const auto known = before ? find_local_shard(before->local(), state.shard) : nullptr;
		shards.push_back(known ? known : std::make_shared<shard::LocalShard>(context.pool, state));
	}
	return shards;
}

std::shared_ptr<shard::Shard> open_remote_shard(const CollectionContext &context, shard::RemotePlace place,
												const shard::ShardHolder *before)
{
	auto known = before ? std::dynamic_pointer_cast<shard::RemoteShard>(before->find(place.shard)) : nullptr;
	if (known && known->place().peer == place.peer)
		return known;
	if (!context.network)
		throw model::internal("Collection `" + place.name + "` has a shard on peer " + std::to_string(place.peer) +
							  ", but this node is not in a cluster");
	/* A worker that waits for a peer needs no core, so it makes room as it does for an update. */
	return std::make_shared<shard::RemoteShard>(context.network, std::move(place),
												[pool = context.pool] { pool->expect_update(); });
}

} /* namespace */

shard::ShardHolder open_shards(const CollectionContext &context, const StoredCollection &stored,
							   const shard::ShardHolder *before)
{
	LocalShards local = open_local_shards(context, stored, before);
	std::vector<model::ShardId> ids;
	shard::ShardHolder::Shards shards;
	if (stored.placement.empty())
		for (const auto &shard : local) {
			ids.push_back(shard->id());
			shards[shard->id()] = shard;
		}
	for (const auto &[id, place] : stored.placement) {
		ids.push_back(id);
		if (place.replicas.empty())
			continue;
		if (place.leader == context.settings.peer_id)
			shards[id] = find_local_shard(local, id);
		if (!shards[id]) /* also our own without a table, so that calls fail instead of finding nothing */
			shards[id] = open_remote_shard(context, {place.leader, stored.number, stored.name, id}, before);
	}
	return {shard::HashRing(stored.ring, std::move(ids)), std::move(shards), std::move(local)};
}

} /* namespace vecext::collection */
