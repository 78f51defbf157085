/* avx_bytes.h: a band of bytes in one register, for the lane kernels of both AVX2 and AVX-512. */
#pragma once

#include <immintrin.h>

#include <cstdint>

namespace vecext::multivector {
namespace {

struct AvxBytes {
	using Bytes [[gnu::vector_size(32)]] = uint8_t;

	static uint32_t sum_of_bytes(Bytes bytes)
	{
		const __m256i sums = _mm256_sad_epu8(__builtin_bit_cast(__m256i, bytes), _mm256_setzero_si256());
		return static_cast<uint32_t>(sums[0] + sums[1] + sums[2] + sums[3]);
	}
};

} /* namespace */
} /* namespace vecext::multivector */
