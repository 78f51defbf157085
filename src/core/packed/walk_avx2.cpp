/* walk_avx2.cpp: the walk's kernels for AVX2. */
#include "core/packed/walk_x86.h"

namespace vecext::packed {
namespace {

struct Avx2Bytes {
	using Register = __m256i;

	static Register load(const void *from) { return _mm256_loadu_si256(static_cast<const Register *>(from)); }
	static Register add_products(Register sums, const int8_t *vector, const int16_t *query)
	{
		const __m128i bytes = _mm_loadu_si128(reinterpret_cast<const __m128i *>(vector));
		return _mm256_add_epi32(sums, _mm256_madd_epi16(_mm256_cvtepi8_epi16(bytes), load(query)));
	}
	static __m128i fold_32(Register r)
	{
		return _mm_add_epi32(_mm256_castsi256_si128(r), _mm256_extracti128_si256(r, 1));
	}
};

/* Only whole nibbles are shifted. A field within a nibble stays in place, so its products are too large by a power
 * of two, and one shift of their sum undoes that. The products of one line add up within 16 bits. */
struct LevelSums {
	__m256i sums = {};

	template <int kBits> void add(const uint8_t *line, const int8_t *weights)
	{
		constexpr int kFields = 4 / kBits;
		__m256i words = {};
#pragma GCC unroll 4
		for (int field = 0; field < kFields; field++) {
			const __m256i mask = _mm256_set1_epi8(static_cast<char>(((1 << kBits) - 1) << field * kBits));
			__m256i scaled = {};
#pragma GCC unroll 4
			for (int part = 0; part < 4; part++) {
				const int nibble = part % 2;
				const size_t at = part / 2 * sizeof sums;
				const __m256i levels = _mm256_srli_epi16(Avx2Bytes::load(line + at), 4 * nibble) & mask;
				const __m256i own = Avx2Bytes::load(weights + (nibble * kFields + field) * kCacheLine + at);
				scaled = _mm256_add_epi16(scaled, _mm256_maddubs_epi16(levels, own));
			}
			words = _mm256_add_epi16(words, _mm256_srai_epi16(scaled, field * kBits));
		}
		sums = _mm256_add_epi32(sums, _mm256_madd_epi16(words, _mm256_set1_epi16(1)));
	}
	int32_t total() const { return sum_of_lanes(Avx2Bytes::fold_32(sums)); }
};

} /* namespace */

constinit const WalkKernels kAvx2WalkKernels = walk_kernels_of<Avx2Bytes, LevelSums>();

} /* namespace vecext::packed */
