/*
 * hash_ring.h: which shard a point belongs to.
 *
 * Each shard has 100 places on a ring of hashes, and a point goes to the first place at or
 * after its own hash. So most points stay where they are when shards are added (consistent
 * hashing, Karger et al., 1997). The versions hash different bytes, all little-endian:
 *
 * | version   | place i of a shard | number        | UUID                    |
 * | kOriginal | u32 i, u32 shard   | u64 id        | 16 bytes                |
 * | kQdrant   | u32 shard, u32 i   | u64 0, u64 id | u64 1, u64 16, 16 bytes |
 *
 * Stored data depends on both, so neither may change.
 */
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "model/cluster_state.h"
#include "model/point_id.h"

namespace vecext::shard {

class HashRing {
public:
	HashRing(model::RingVersion version, std::vector<model::ShardId> shards);

	const std::vector<model::ShardId> &shards() const { return shards_; }

	/* There must be a shard. */
	model::ShardId shard_of(const model::PointId &id) const;

private:
	model::RingVersion version_;
	std::vector<model::ShardId> shards_;
	std::vector<std::pair<uint64_t, model::ShardId>> places_; /* by ascending hash */
};

} /* namespace vecext::shard */
