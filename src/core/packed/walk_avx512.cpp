/* walk_avx512.cpp: the walk's kernels for AVX-512. */
#include "core/packed/walk_x86.h"

namespace vecext::packed {
namespace {

struct Avx512Bytes {
	using Register = __m512i;

	static Register load(const void *from) { return _mm512_loadu_si512(from); }
	static Register add_16(Register a, Register b) { return _mm512_add_epi16(a, b); }
	template <int kBits> static Register shift_16(Register words) { return _mm512_srli_epi16(words, kBits); }
	static Register add_entries(Register sums, Register table, Register codes)
	{
		return _mm512_add_epi8(sums, _mm512_shuffle_epi8(table, codes & _mm512_set1_epi8(15)));
	}
	static Register add_products(Register sums, const int8_t *vector, const int16_t *query)
	{
		const __m256i bytes = _mm256_loadu_si256(reinterpret_cast<const __m256i *>(vector));
		return _mm512_add_epi32(sums, _mm512_madd_epi16(_mm512_cvtepi8_epi16(bytes), load(query)));
	}
	static __m128i fold_16(Register r)
	{
		const __m256i half = _mm256_add_epi16(_mm512_castsi512_si256(r), _mm512_extracti64x4_epi64(r, 1));
		return _mm_add_epi16(_mm256_castsi256_si128(half), _mm256_extracti128_si256(half, 1));
	}
	static __m128i fold_32(Register r)
	{
		const __m256i half = _mm256_add_epi32(_mm512_castsi512_si256(r), _mm512_extracti64x4_epi64(r, 1));
		return _mm_add_epi32(_mm256_castsi256_si128(half), _mm256_extracti128_si256(half, 1));
	}
};

} /* namespace */

constinit const WalkKernels kAvx512WalkKernels = walk_kernels_of<Avx512Bytes>();

} /* namespace vecext::packed */
