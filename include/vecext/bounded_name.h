/*
 * bounded_name.h: the name in SQL of a collection or a vector, whose own name may be too long for PostgreSQL.
 *
 * Stored views and columns have these names, so the result never changes.
 */
#pragma once

#include <array>
#include <cstdio>
#include <string_view>

#include "vecext/sip_hash.h"

namespace vecext {

/* A C string of at most 63 bytes. A longer name is cut at a character, and gets a hash of the whole. */
inline std::array<char, 64> bounded_sql_name(std::string_view name) noexcept
{
	constexpr size_t kSuffixBytes = 11;
	std::array<char, 64> out = {};
	if (name.size() < out.size()) {
		name.copy(out.data(), name.size());
		return out;
	}
	size_t length = out.size() - 1 - kSuffixBytes;
	while (length > 0 && (static_cast<unsigned char>(name[length]) & 0xC0) == 0x80)
		length--;
	name.copy(out.data(), length);
	const uint64_t hash = sip_hash(reinterpret_cast<const unsigned char *>(name.data()), name.size());
	snprintf(out.data() + length, kSuffixBytes + 1, "~%010llx", static_cast<unsigned long long>(hash & 0xffffffffff));
	return out;
}

} /* namespace vecext */
