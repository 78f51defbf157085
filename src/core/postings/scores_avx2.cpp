/*
 * scores_avx2.cpp: the score kernels for AVX2.
 *
 * AVX2 cannot expand bytes under a mask. Instead, 16 bits of a column select a vpshufb pattern
 * that moves their codes into the high bytes of their documents' lanes. A table of all patterns
 * would not fit in the cache, so a pattern is the sum of two parts, one for each byte of the bits.
 */
#include <immintrin.h>

#include "core/postings/score_loops.h"

namespace vecext::postings {
namespace {

struct Expansions {
	alignas(64) uint16_t low[256][16] = {};
	alignas(64) uint16_t high[256][16] = {};

	constexpr Expansions()
	{
		constexpr unsigned kZero = 0x80;
		for (unsigned bits = 0; bits < 256; bits++)
			for (unsigned lane = 0, code = 0; lane < 8; lane++) {
				const unsigned source = (bits >> lane & 1) != 0 ? code++ : kZero;
				low[bits][lane] = high[bits][8 + lane] = static_cast<uint16_t>(source << 8 | kZero);
				/* The high byte's codes follow the low byte's. */
				low[bits][8 + lane] = static_cast<uint16_t>(__builtin_popcount(bits) << 8);
			}
	}
};
constexpr Expansions kExpansions;

struct Avx2Scores {
	template <Direction direction>
	static const uint8_t *apply_word(uint64_t word, const uint8_t *codes, uint16_t weight, uint16_t *scores)
	{
		const __m256i weights = _mm256_set1_epi16(static_cast<int16_t>(weight));
#pragma GCC unroll 4
		for (int first = 0; first < 64; first += 16) {
			const uint8_t *from = codes + _mm_popcnt_u64(word & ((uint64_t{1} << first) - 1));
			const __m256i packed =
				_mm256_broadcastsi128_si256(_mm_loadu_si128(reinterpret_cast<const __m128i *>(from)));
			const __m256i pattern =
				_mm256_add_epi8(part(kExpansions.low, word, first), part(kExpansions.high, word, first + 8));
			apply<direction>(_mm256_shuffle_epi8(packed, pattern), weights,
							 reinterpret_cast<__m256i *>(scores + first));
		}
		return codes + _mm_popcnt_u64(word);
	}

	template <Direction direction> static void apply(__m256i codes, __m256i weights, __m256i *scores)
	{
		const __m256i old = _mm256_loadu_si256(scores);
		if constexpr (direction == Direction::kAdd) {
			_mm256_storeu_si256(scores, _mm256_add_epi16(old, _mm256_mulhi_epu16(codes, weights)));
		} else {
			const __m256i lowered = _mm256_subs_epu16(codes, _mm256_set1_epi16(256));
			_mm256_storeu_si256(scores, _mm256_sub_epi16(old, _mm256_mulhi_epu16(lowered, weights)));
		}
	}

	/* table[word >> first & 255]. One rotation both finds the byte and scales it by 32. */
	static __m256i part(const void *table, uint64_t word, int first)
	{
		const uint64_t rotated = word >> ((first - 5) & 63) | word << ((5 - first) & 63);
		return _mm256_load_si256(
			reinterpret_cast<const __m256i *>(static_cast<const char *>(table) + (rotated & 255 << 5)));
	}

	static uint64_t at_least(const uint16_t *scores, uint16_t least)
	{
		const __m256i limit = _mm256_set1_epi16(static_cast<int16_t>(least));
		const auto reach = [&](__m256i x) { return _mm256_cmpeq_epi16(_mm256_max_epu16(x, limit), x); };
		const auto bits = [&](__m256i x, __m256i y) -> uint64_t {
			const __m256i packed = _mm256_permute4x64_epi64(_mm256_packs_epi16(reach(x), reach(y)), 0xd8);
			return static_cast<uint32_t>(_mm256_movemask_epi8(packed));
		};
		const auto *from = reinterpret_cast<const __m256i *>(scores);
		const __m256i a = _mm256_loadu_si256(from), b = _mm256_loadu_si256(from + 1);
		const __m256i c = _mm256_loadu_si256(from + 2), d = _mm256_loadu_si256(from + 3);
		if (_mm256_movemask_epi8(reach(_mm256_max_epu16(_mm256_max_epu16(a, b), _mm256_max_epu16(c, d)))) == 0)
			return 0;
		return bits(a, b) | bits(c, d) << 32;
	}
};

} /* namespace */

constinit const ScoreKernels kAvx2ScoreKernels = score_kernels_of<Avx2Scores>();

} /* namespace vecext::postings */
