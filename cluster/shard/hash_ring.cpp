/*
 * hash_ring.cpp: see hash_ring.h.
 */
#include "shard/hash_ring.h"

#include <algorithm>
#include <array>

#include "vecext/sip_hash.h"

namespace vecext::shard {

namespace {

constexpr uint64_t kPlacesOnRing = 100;

class RingKey {
public:
	RingKey &add(uint64_t number)
	{
		for (int i = 0; i < 8; i++)
			bytes_[size_++] = static_cast<unsigned char>(number >> 8 * i);
		return *this;
	}

	RingKey &add(const model::Uuid &uuid)
	{
		for (const unsigned char byte : uuid.bytes)
			bytes_[size_++] = byte;
		return *this;
	}

	uint64_t hash() const { return sip_hash(bytes_.data(), size_); }

private:
	std::array<unsigned char, 32> bytes_{};
	size_t size_ = 0;
};

uint64_t place_hash(model::RingVersion version, uint64_t shard, uint64_t place)
{
	return RingKey().add(version == model::RingVersion::kOriginal ? shard << 32 | place : place << 32 | shard).hash();
}

uint64_t point_hash(model::RingVersion version, const model::PointId &id)
{
	if (version == model::RingVersion::kOriginal)
		return std::visit([](const auto &value) { return RingKey().add(value).hash(); }, id);
	if (const auto *number = std::get_if<uint64_t>(&id))
		return RingKey().add(0).add(*number).hash();
	return RingKey().add(1).add(16).add(std::get<model::Uuid>(id)).hash();
}

} /* namespace */

HashRing::HashRing(model::RingVersion version, std::vector<model::ShardId> shards)
	: version_(version), shards_(std::move(shards))
{
	places_.reserve(shards_.size() * kPlacesOnRing);
	for (const model::ShardId shard : shards_)
		for (uint64_t place = 0; place < kPlacesOnRing; place++)
			places_.emplace_back(place_hash(version_, shard, place), shard);
	std::sort(places_.begin(), places_.end());
}

model::ShardId HashRing::shard_of(const model::PointId &id) const
{
	if (shards_.size() == 1)
		return shards_.front();
	const std::pair<uint64_t, model::ShardId> point(point_hash(version_, id), 0);
	const auto next = std::lower_bound(places_.begin(), places_.end(), point);
	return (next == places_.end() ? places_.front() : *next).second;
}

} /* namespace vecext::shard */
