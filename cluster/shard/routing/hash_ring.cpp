/*
 * hash_ring.cpp: see hash_ring.h.
 */
#include "shard/routing/hash_ring.h"

namespace vecext::shard {

namespace {

static_assert(static_cast<int>(model::RingVersion::kOriginal) == static_cast<int>(hash_ring::Version::kOriginal));
static_assert(static_cast<int>(model::RingVersion::kQdrant) == static_cast<int>(hash_ring::Version::kQdrant));

uint64_t point_hash(hash_ring::Version version, const model::PointId &id)
{
	if (const auto *number = std::get_if<uint64_t>(&id))
		return hash_ring::hash_of_number(version, *number);
	return hash_ring::hash_of_uuid(version, std::get<model::Uuid>(id).bytes);
}

} /* namespace */

HashRing::HashRing(model::RingVersion version, std::vector<model::ShardId> shards)
	: version_(static_cast<hash_ring::Version>(version)), shards_(std::move(shards)),
	  places_(shards_.size() * hash_ring::kPlacesPerShard)
{
	hash_ring::lay_out(version_, shards_, places_);
}

model::ShardId HashRing::shard_of(const model::PointId &id) const
{
	if (shards_.size() == 1)
		return shards_.front();
	return hash_ring::shard_at(places_, point_hash(version_, id));
}

} /* namespace vecext::shard */
