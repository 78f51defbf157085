/*
 * shard_holder.h: the shards of a collection, and the part of a request that each one gets.
 *
 * A holder never changes. A new state of the collection has a new holder, which shares the
 * local shards that stay, with their locks and counters.
 */
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "model/update.h"
#include "shard/hash_ring.h"

namespace vecext::shard {

class LocalShard;
class ReplicaSet;

class ShardHolder {
public:
	using Shards = std::map<model::ShardId, std::shared_ptr<const ReplicaSet>>;
	using LocalShards = std::vector<std::shared_ptr<LocalShard>>;

	ShardHolder(HashRing ring, Shards shards, LocalShards local);

	const HashRing &ring() const { return ring_; }

	/* A shard that has lost its last replica is on the ring, but not among these. */
	const Shards &all() const { return shards_; }
	std::shared_ptr<const ReplicaSet> find(model::ShardId id) const; /* null if it is not in all() */

	/* The shards that have a table on this node. */
	const LocalShards &local() const { return local_; }
	std::shared_ptr<LocalShard> find_local(model::ShardId id) const; /* null if it is not in local() */

	/* A selection by filter goes to every shard of the ring; ids and points go to their own. */
	std::map<model::ShardId, model::UpdateOperation> split(model::UpdateOperation operation) const;
	std::map<model::ShardId, std::vector<model::PointId>> split(const std::vector<model::PointId> &ids) const;

private:
	HashRing ring_;
	Shards shards_;
	LocalShards local_;
};

} /* namespace vecext::shard */
