/* walk_avx512.cpp: the walk's kernels for AVX-512. */
#include "core/packed/walk_x86.h"

namespace vecext::packed {
namespace {

struct Avx512Bytes {
	using Register = __m512i;

	static Register load(const void *from) { return _mm512_loadu_si512(from); }
	static Register add_products(Register sums, const int8_t *vector, const int16_t *query)
	{
		const __m256i bytes = _mm256_loadu_si256(reinterpret_cast<const __m256i *>(vector));
		return _mm512_add_epi32(sums, _mm512_madd_epi16(_mm512_cvtepi8_epi16(bytes), load(query)));
	}
	static __m128i fold_32(Register r)
	{
		const __m256i half = _mm256_add_epi32(_mm512_castsi512_si256(r), _mm512_extracti64x4_epi64(r, 1));
		return _mm_add_epi32(_mm256_castsi256_si128(half), _mm256_extracti128_si256(half, 1));
	}
};

/* A field stays where it is within its half of a byte. Its sum is shifted instead, once. */
struct LevelSums {
	__m512i by_shift[4] = {};

	template <int kBits> void add(const uint8_t *line, const int8_t *weights)
	{
		const __m512i low = Avx512Bytes::load(line), high = _mm512_srli_epi16(low, 4);
#pragma GCC unroll 8
		for (int bit = 0; bit < 8; bit += kBits) {
			const __m512i mask = _mm512_set1_epi8(static_cast<char>(((1 << kBits) - 1) << bit % 4));
			by_shift[bit % 4] = _mm512_dpbusd_epi32(by_shift[bit % 4], (bit < 4 ? low : high) & mask,
													Avx512Bytes::load(weights + bit / kBits * kCacheLine));
		}
	}
	int32_t total() const
	{
		const __m512i even = _mm512_add_epi32(by_shift[0], _mm512_srai_epi32(by_shift[2], 2));
		const __m512i odd = _mm512_add_epi32(_mm512_srai_epi32(by_shift[1], 1), _mm512_srai_epi32(by_shift[3], 3));
		return sum_of_lanes(Avx512Bytes::fold_32(_mm512_add_epi32(even, odd)));
	}
};

} /* namespace */

constinit const WalkKernels kAvx512WalkKernels = walk_kernels_of<Avx512Bytes, LevelSums>();

} /* namespace vecext::packed */
