/* walk_portable.cpp: the walk's kernels as plain loops. They define what the other sets compute. */
#include <algorithm>
#include <bit>
#include <cmath>

#include "vecext/packed/kernels.h"

namespace vecext::packed {
namespace {

void plain_make_tables(const float *values, uint32_t dims, float factor, uint8_t *tables) noexcept
{
	for (const float *four = values; four < values + dims; four += 4)
		for (uint32_t signs = 0; signs < 16; signs++) {
			float sum = kTableTop / 2.0f;
			for (uint32_t i = 0; i < 4; i++)
				sum += (signs >> i & 1 ? factor : -factor) * four[i];
			*tables++ = static_cast<uint8_t>(std::clamp<long>(std::lrint(sum), 0, kTableTop));
		}
}

int32_t plain_product(const int8_t *vector, const int16_t *query, uint32_t dims, const void *ahead) noexcept
{
	uint32_t sum = 0;
	for (uint32_t at = 0; at < dims; at += kCacheLine) {
		__builtin_prefetch(static_cast<const char *>(ahead) + at);
		for (uint32_t d = at; d < at + kCacheLine; d++)
			sum += static_cast<uint32_t>(vector[d] * query[d]);
	}
	return static_cast<int32_t>(sum);
}

void plain_scan(const Edges &edges, const uint8_t *tables, uint32_t dims, ScanTerms terms, const void *ahead,
				float *estimates) noexcept
{
	const auto *codes = reinterpret_cast<const uint8_t *>(&edges + 1);
	for (size_t at = 0; at < sizeof(Edges); at += kCacheLine)
		__builtin_prefetch(static_cast<const char *>(ahead) + at);
	uint32_t sums[kGroupSlots] = {}; /* by byte: the low halves, then the high ones */
	for (uint32_t at = 0; at < 4 * dims; at += 16) {
		__builtin_prefetch(static_cast<const char *>(ahead) + sizeof(Edges) + at);
		for (uint32_t byte = 0; byte < 16; byte++) {
			sums[byte] += tables[at + (codes[at + byte] & 15)];
			sums[16 + byte] += tables[at + (codes[at + byte] >> 4)];
		}
	}
	const float zero = kTableTop / 8.0f * static_cast<float>(dims);
	for (uint32_t slot = 0; slot < kGroupSlots; slot++) {
		const uint32_t sum = sums[slot / 16 * 16 + slot % 8 * 2 + slot / 8 % 2];
		const float signed_sum = (static_cast<float>(sum) - zero) * terms.table_unit;
		const auto scale = std::bit_cast<float>(uint32_t{edges.scale[slot]} << 16);
		estimates[slot] = (terms.score + edges.add[slot]) + scale * signed_sum;
	}
}

uint32_t plain_below(const float *values, float limit) noexcept
{
	uint32_t bits = 0;
	for (uint32_t i = 0; i < kGroupSlots; i++)
		bits |= uint32_t{values[i] < limit} << i;
	return bits;
}

uint32_t plain_least(const float *values, uint32_t count) noexcept
{
	return static_cast<uint32_t>(std::min_element(values, values + count) - values);
}

} /* namespace */

constinit const WalkKernels kPortableWalkKernels = {plain_make_tables, plain_product, plain_scan, plain_below,
													plain_least};

} /* namespace vecext::packed */
