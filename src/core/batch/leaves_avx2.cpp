/* leaves_avx2.cpp: the leaf kernels for AVX2. */
#include <immintrin.h>

#include "core/batch/leaf_loops.h"

namespace vecext::batch {
namespace {

/* For each mask of eight lanes, the numbers of its set lanes. */
struct SetLanes {
	uint8_t of[256][8] = {};

	constexpr SetLanes()
	{
		for (unsigned mask = 0; mask < 256; mask++)
			for (uint8_t lane = 0, count = 0; lane < 8; lane++)
				if ((mask >> lane & 1) != 0)
					of[mask][count++] = lane;
	}
};
constexpr SetLanes kSetLanes;

struct Avx2Leaves {
	using Ints [[gnu::vector_size(32)]] = int32_t;
	using Floats [[gnu::vector_size(32)]] = float;
	using Bytes [[gnu::vector_size(32)]] = uint8_t;
	static constexpr uint32_t kTile = 6;
	static constexpr bool kShortSums = true;

	/* With intrinsics, GCC 12 keeps each sum twice and runs out of registers. */
	[[gnu::target("avx2")]] static Ints add_quads(Ints sums, Ints u, Ints s)
	{
		Ints products;
		asm("vpmaddubsw %3, %2, %1\n\tvpaddw %1, %0, %0" : "+x"(sums), "=&x"(products) : "x"(u), "x"(s));
		return sums;
	}

	static Ints widen(Ints sums) { return Ints(_mm256_madd_epi16(__m256i(sums), _mm256_set1_epi16(1))); }

	static int32_t total(Ints ints)
	{
		__m128i sums = _mm_add_epi32(_mm256_castsi256_si128(__m256i(ints)), _mm256_extracti128_si256(__m256i(ints), 1));
		sums = _mm_add_epi32(sums, _mm_unpackhi_epi64(sums, sums));
		return _mm_cvtsi128_si32(_mm_add_epi32(sums, _mm_srli_epi64(sums, 32)));
	}

	static uint32_t compress(Ints mask, Ints keys, Ints rows, int32_t *to_keys, int32_t *to_rows)
	{
		const unsigned bits = _mm256_movemask_ps(__m256(mask));
		const __m256i lanes = _mm256_cvtepu8_epi32(_mm_loadu_si64(kSetLanes.of[bits]));
		write_lanes(to_keys, _mm256_permutevar8x32_epi32(__m256i(keys), lanes));
		write_lanes(to_rows, _mm256_permutevar8x32_epi32(__m256i(rows), lanes));
		return __builtin_popcount(bits);
	}
};

} /* namespace */

constinit const LeafKernels kAvx2LeafKernels = LeafLoops<Avx2Leaves>::table();

} /* namespace vecext::batch */
