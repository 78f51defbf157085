/* lanes_avx2.cpp: the lane kernels for AVX2. */
#include "core/multivector/avx_bytes.h"
#include "core/multivector/lane_loops.h"

namespace vecext::multivector {
namespace {

struct Avx2Lanes : AvxBytes {
	using Floats [[gnu::vector_size(32)]] = float;
	using Ints [[gnu::vector_size(32)]] = int32_t;

	static Floats multiply_add(Floats x, Floats y, Floats sum) { return _mm256_fmadd_ps(x, y, sum); }

	/* vpmaddubsw saturates, but lanes of 7 bits never get there. */
	static Ints add_quads(Ints sum, Ints lanes, Ints codes)
	{
		const __m256i pairs =
			_mm256_maddubs_epi16(__builtin_bit_cast(__m256i, lanes), __builtin_bit_cast(__m256i, codes));
		return sum + __builtin_bit_cast(Ints, _mm256_madd_epi16(pairs, _mm256_set1_epi16(1)));
	}

	static void store_bytes(Ints ints, uint8_t *to)
	{
		const auto lanes = __builtin_bit_cast(__m256i, ints);
		const __m128i shorts = _mm_packs_epi32(_mm256_castsi256_si128(lanes), _mm256_extracti128_si256(lanes, 1));
		_mm_storeu_si64(to, _mm_packus_epi16(shorts, shorts));
	}
};

} /* namespace */

constinit const LaneKernels kAvx2LaneKernels = LaneLoops<Avx2Lanes>::table();

} /* namespace vecext::multivector */
