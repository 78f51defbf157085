/* lanes_avx512.cpp: the lane kernels for AVX-512 with VNNI. */
#include "core/multivector/avx_bytes.h"
#include "core/multivector/lane_loops.h"

namespace vecext::multivector {
namespace {

struct Avx512Lanes : AvxBytes {
	using Floats [[gnu::vector_size(64)]] = float;
	using Ints [[gnu::vector_size(64)]] = int32_t;

	static Floats multiply_add(Floats x, Floats y, Floats sum) { return _mm512_fmadd_ps(x, y, sum); }

	static Ints add_quads(Ints sum, Ints lanes, Ints codes)
	{
		return __builtin_bit_cast(Ints, _mm512_dpbusd_epi32(__builtin_bit_cast(__m512i, sum),
															__builtin_bit_cast(__m512i, lanes),
															__builtin_bit_cast(__m512i, codes)));
	}

	static void store_bytes(Ints ints, uint8_t *to)
	{
		store_as(to, _mm512_cvtepi32_epi8(__builtin_bit_cast(__m512i, ints)));
	}
};

} /* namespace */

constinit const LaneKernels kAvx512LaneKernels = LaneLoops<Avx512Lanes>::table();

} /* namespace vecext::multivector */
