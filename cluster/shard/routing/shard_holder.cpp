/*
 * shard_holder.cpp: see shard_holder.h.
 */
#include "shard/routing/shard_holder.h"

#include <utility>

#include "shard/local_shard.h"

namespace vecext::shard {

ShardHolder::ShardHolder(Layout layout, Shards shards, LocalShards local)
	: layout_(std::move(layout)), shards_(std::move(shards)), local_(std::move(local))
{
}

std::shared_ptr<LocalShard> ShardHolder::find_local(model::ShardId id) const
{
	for (const auto &shard : local_)
		if (shard->id() == id)
			return shard;
	return nullptr;
}

std::shared_ptr<const ReplicaSet> ShardHolder::find(model::ShardId id) const
{
	const auto found = shards_.find(id);
	return found == shards_.end() ? nullptr : found->second;
}

} /* namespace vecext::shard */
