/*
 * murmur_hash.h: MurmurHash3 in its form for x86 with 32 bits (Appleby, 2011).
 *
 * Indexes and the vectors of BM25 store its values, so they must never change.
 */
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace vecext {

inline uint32_t murmur_hash(std::string_view bytes, uint32_t seed) noexcept
{
	const auto scrambled = [&](size_t at, size_t count) {
		uint32_t word = 0;
		for (size_t i = 0; i < count; i++)
			word |= uint32_t{static_cast<uint8_t>(bytes[at + i])} << (8 * i);
		return std::rotl(word * 0xcc9e2d51, 15) * 0x1b873593;
	};
	uint32_t hash = seed;
	size_t at = 0;
	for (; at + 4 <= bytes.size(); at += 4)
		hash = (std::rotl(hash ^ scrambled(at, 4), 13) * 5) + 0xe6546b64;
	hash ^= scrambled(at, bytes.size() - at) ^ static_cast<uint32_t>(bytes.size());
	hash = (hash ^ (hash >> 16)) * 0x85ebca6b;
	hash = (hash ^ (hash >> 13)) * 0xc2b2ae35;
	return hash ^ (hash >> 16);
}

} /* namespace vecext */
