/*
 * hash_ring.h: which shard a point belongs to, for the sidecar and for point_ring() in SQL.
 *
 * Each shard has 100 places on a ring of hashes, and a point goes to the first place at or
 * after its own hash. So most points stay where they are when shards are added (consistent
 * hashing, Karger et al., 1997). The versions hash different bytes, all little-endian:
 *
 * | version   | place i of a shard | number        | UUID                    |
 * | kOriginal | u32 i, u32 shard   | u64 id        | 16 bytes                |
 * | kQdrant   | u32 shard, u32 i   | u64 0, u64 id | u64 1, u64 16, 16 bytes |
 *
 * Stored data depends on both, so neither may change. Nothing here allocates.
 */
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace vecext::hash_ring {

enum class Version : uint8_t { kOriginal = 1, kQdrant = 2 };

inline constexpr size_t kPlacesPerShard = 100;

struct Place {
	uint64_t hash;
	uint32_t shard;
};

/* Fills `places`, which has kPlacesPerShard for each shard. The order of the shards does not matter. */
void lay_out(Version version, std::span<const uint32_t> shards, std::span<Place> places) noexcept;

uint64_t hash_of_number(Version version, uint64_t id) noexcept;
uint64_t hash_of_uuid(Version version, std::span<const unsigned char, 16> id) noexcept;

/* `places` come from lay_out() and are not empty. */
uint32_t shard_at(std::span<const Place> places, uint64_t hash) noexcept;

} /* namespace vecext::hash_ring */
