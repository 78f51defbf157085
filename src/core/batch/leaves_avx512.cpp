/* leaves_avx512.cpp: the leaf kernels for AVX-512 with VNNI. */
#include <immintrin.h>

#include "core/batch/leaf_loops.h"

namespace vecext::batch {
namespace {

struct Avx512Leaves {
	using Ints [[gnu::vector_size(64)]] = int32_t;
	using Floats [[gnu::vector_size(64)]] = float;
	using Bytes [[gnu::vector_size(64)]] = uint8_t;
	static constexpr uint32_t kTile = 8;
	static constexpr bool kShortSums = false;

	static Ints add_quads(Ints sums, Ints u, Ints s)
	{
		return Ints(_mm512_dpbusd_epi32(__m512i(sums), __m512i(u), __m512i(s)));
	}

	static int32_t total(Ints ints) { return _mm512_reduce_add_epi32(__m512i(ints)); }

	/* Compressing straight to memory is very slow on Zen 4. */
	static uint32_t compress(Ints mask, Ints keys, Ints rows, int32_t *to_keys, int32_t *to_rows)
	{
		const __mmask16 bits = _mm512_movepi32_mask(__m512i(mask));
		write_lanes(to_keys, _mm512_maskz_compress_epi32(bits, __m512i(keys)));
		write_lanes(to_rows, _mm512_maskz_compress_epi32(bits, __m512i(rows)));
		return __builtin_popcount(bits);
	}
};

} /* namespace */

constinit const LeafKernels kAvx512LeafKernels = LeafLoops<Avx512Leaves>::table();

} /* namespace vecext::batch */
