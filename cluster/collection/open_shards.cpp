/*
 * open_shards.cpp: see open_shards.h.
 */
#include "collection/open_shards.h"

#include "collection/collection.h"
#include "shard/local_shard.h"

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

} /* namespace */

shard::ShardHolder open_shards(const CollectionContext &context, const StoredCollection &stored,
							   const shard::ShardHolder *before)
{
	LocalShards local = open_local_shards(context, stored, before);
	std::vector<model::ShardId> ids;
	shard::ShardHolder::Shards shards;
	for (const auto &shard : local) {
		ids.push_back(shard->id());
		shards[shard->id()] = shard;
	}
	return {shard::HashRing(stored.ring, std::move(ids)), std::move(shards), std::move(local)};
}

} /* namespace vecext::collection */
