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
};

} /* namespace */

constinit const LaneKernels kAvx2LaneKernels = LaneLoops<Avx2Lanes>::table();

} /* namespace vecext::multivector */
