/*
 * shard_holder.h: the shards of a collection, and the layout that routes requests to them.
 *
 * A holder never changes. A new state of the collection has a new holder, which shares the
 * local shards that stay, with their locks and counters.
 */
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "shard/routing/layout.h"

namespace vecext::shard {

class LocalShard;
class ReplicaSet;

class ShardHolder {
public:
	using Shards = std::map<model::ShardId, std::shared_ptr<const ReplicaSet>>;
	using LocalShards = std::vector<std::shared_ptr<LocalShard>>;

	ShardHolder(Layout layout, Shards shards, LocalShards local);

	const Layout &layout() const { return layout_; }

	/* A shard that has lost its last replica is in the layout, but not among these. */
	const Shards &all() const { return shards_; }
	std::shared_ptr<const ReplicaSet> find(model::ShardId id) const; /* null if it is not in all() */

	/* The shards that have a table on this node. */
	const LocalShards &local() const { return local_; }
	std::shared_ptr<LocalShard> find_local(model::ShardId id) const; /* null if it is not in local() */

private:
	Layout layout_;
	Shards shards_;
	LocalShards local_;
};

} /* namespace vecext::shard */
