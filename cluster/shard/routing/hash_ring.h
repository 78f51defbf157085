/*
 * hash_ring.h: which shard a point belongs to. vecext/hash_ring.h defines the ring.
 */
#pragma once

#include <cstdint>
#include <vector>

#include "model/cluster_state.h"
#include "model/point_id.h"
#include "vecext/hash_ring.h"

namespace vecext::shard {

class HashRing {
public:
	HashRing(model::RingVersion version, std::vector<model::ShardId> shards);

	const std::vector<model::ShardId> &shards() const { return shards_; }

	/* There must be a shard. */
	model::ShardId shard_of(const model::PointId &id) const;

private:
	hash_ring::Version version_;
	std::vector<model::ShardId> shards_;
	std::vector<hash_ring::Place> places_;
};

} /* namespace vecext::shard */
