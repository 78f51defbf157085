/*
 * hash_ring.cpp: see vecext/hash_ring.h.
 */
#include "vecext/hash_ring.h"

#include <algorithm>
#include <array>

#include "vecext/sip_hash.h"

namespace vecext::hash_ring {

namespace {

class RingKey {
public:
	RingKey &add(uint64_t number)
	{
		for (int i = 0; i < 8; i++)
			bytes_[size_++] = static_cast<unsigned char>(number >> 8 * i);
		return *this;
	}

	RingKey &add(std::span<const unsigned char, 16> uuid)
	{
		for (const unsigned char byte : uuid)
			bytes_[size_++] = byte;
		return *this;
	}

	uint64_t hash() const { return sip_hash(bytes_.data(), size_); }

private:
	std::array<unsigned char, 32> bytes_{};
	size_t size_ = 0;
};

uint64_t hash_of_place(Version version, uint64_t shard, uint64_t place)
{
	return RingKey().add(version == Version::kOriginal ? shard << 32 | place : place << 32 | shard).hash();
}

} /* namespace */

void lay_out(Version version, std::span<const uint32_t> shards, std::span<Place> places) noexcept
{
	size_t next = 0;
	for (const uint32_t shard : shards)
		for (size_t place = 0; place < kPlacesPerShard; place++)
			places[next++] = {hash_of_place(version, shard, place), shard};
	std::sort(places.begin(), places.end(),
			  [](const Place &a, const Place &b) { return a.hash != b.hash ? a.hash < b.hash : a.shard < b.shard; });
}

uint64_t hash_of_number(Version version, uint64_t id) noexcept
{
	return version == Version::kOriginal ? RingKey().add(id).hash() : RingKey().add(0).add(id).hash();
}

uint64_t hash_of_uuid(Version version, std::span<const unsigned char, 16> id) noexcept
{
	return version == Version::kOriginal ? RingKey().add(id).hash() : RingKey().add(1).add(16).add(id).hash();
}

uint32_t shard_at(std::span<const Place> places, uint64_t hash) noexcept
{
	const auto next = std::lower_bound(places.begin(), places.end(), hash,
									   [](const Place &place, uint64_t wanted) { return place.hash < wanted; });
	return (next == places.end() ? places.front() : *next).shard;
}

} /* namespace vecext::hash_ring */
