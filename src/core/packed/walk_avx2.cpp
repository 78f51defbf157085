/* walk_avx2.cpp: the walk's kernels for AVX2. */
#include "core/packed/walk_x86.h"

namespace vecext::packed {
namespace {

struct Avx2Bytes {
	using Register = __m256i;

	static Register load(const void *from) { return _mm256_loadu_si256(static_cast<const Register *>(from)); }
	static Register add_16(Register a, Register b) { return _mm256_add_epi16(a, b); }
	template <int kBits> static Register shift_16(Register words) { return _mm256_srli_epi16(words, kBits); }
	static Register add_entries(Register sums, Register table, Register codes)
	{
		return _mm256_add_epi8(sums, _mm256_shuffle_epi8(table, codes & _mm256_set1_epi8(15)));
	}
	static Register add_products(Register sums, const int8_t *vector, const int16_t *query)
	{
		return _mm256_add_epi32(sums, _mm256_madd_epi16(_mm256_cvtepi8_epi16(load_16_bytes(vector)), load(query)));
	}
	static __m128i fold_16(Register r)
	{
		return _mm_add_epi16(_mm256_castsi256_si128(r), _mm256_extracti128_si256(r, 1));
	}
	static __m128i fold_32(Register r)
	{
		return _mm_add_epi32(_mm256_castsi256_si128(r), _mm256_extracti128_si256(r, 1));
	}
};

} /* namespace */

constinit const WalkKernels kAvx2WalkKernels = walk_kernels_of<Avx2Bytes>();

} /* namespace vecext::packed */
