/*
 * walk_x86.h: the walk's kernels for AVX2 and AVX-512. Only the two loops over a record use the full
 * width, which a `Bytes` and a `Sums` type supply. See "The trap" in src/core/kernels/README.md.
 */
#pragma once

#include <immintrin.h>

#include "core/packed/estimate_loop.h"

namespace vecext::packed {
namespace {

void prefetch_line(const void *base, size_t offset)
{
	__builtin_prefetch(static_cast<const char *>(base) + offset, 0, kIntoSecondCache);
}

int32_t sum_of_lanes(__m128i lanes)
{
	lanes = _mm_add_epi32(lanes, _mm_shuffle_epi32(lanes, 0x4e));
	return _mm_cvtsi128_si32(_mm_add_epi32(lanes, _mm_shuffle_epi32(lanes, 0xb1)));
}

template <class Bytes>
int32_t product(const int8_t *vector, const int16_t *query, uint32_t dims, const void *ahead) noexcept
{
	typename Bytes::Register sum = {};
	for (size_t line = 0; line < dims; line += kCacheLine) {
		prefetch_line(ahead, line);
		for (size_t at = line; at < line + kCacheLine; at += sizeof sum / 2)
			sum = Bytes::add_products(sum, vector + at, query + at);
	}
	return sum_of_lanes(Bytes::fold_32(sum));
}

uint32_t equal_of_32(const float *values, __m256 with)
{
	uint32_t bits = 0;
	for (uint32_t at = 0; at < kGroupSlots; at += 8)
		bits |= static_cast<uint32_t>(_mm256_movemask_ps(_mm256_cmp_ps(_mm256_loadu_ps(values + at), with, _CMP_EQ_OQ)))
				<< at;
	return bits;
}

uint32_t least(const float *values, uint32_t count) noexcept
{
	__m256 low = _mm256_loadu_ps(values);
	for (const float *at = values; at < values + count; at += kGroupSlots)
		low = _mm256_min_ps(low, _mm256_min_ps(_mm256_min_ps(_mm256_loadu_ps(at), _mm256_loadu_ps(at + 8)),
											   _mm256_min_ps(_mm256_loadu_ps(at + 16), _mm256_loadu_ps(at + 24))));
	low = _mm256_min_ps(low, _mm256_permute2f128_ps(low, low, 1));
	low = _mm256_min_ps(low, _mm256_shuffle_ps(low, low, 0x4e));
	low = _mm256_min_ps(low, _mm256_shuffle_ps(low, low, 0xb1));
	for (uint32_t at = 0; at < count; at += kGroupSlots)
		if (const uint32_t equal = equal_of_32(values + at, low); equal != 0)
			return at + __builtin_ctz(equal);
	return 0;
}

template <class Bytes, class Sums> constexpr WalkKernels walk_kernels_of()
{
	return {product<Bytes>, estimate<Sums>, least};
}

} /* namespace */
} /* namespace vecext::packed */
