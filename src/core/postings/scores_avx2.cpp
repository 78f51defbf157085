/*
 * scores_avx2.cpp: the score kernels for AVX2.
 *
 * AVX2 cannot expand bytes under a mask. Instead, each byte of a column's word selects a vpshufb
 * pattern that moves up to eight codes into the high bytes of their documents' lanes.
 */
#include <immintrin.h>

#include "core/postings/score_loops.h"

namespace vecext::postings {
namespace {

struct Expansions {
	alignas(64) uint16_t of[256][8] = {};

	constexpr Expansions()
	{
		constexpr unsigned kZero = 0x80;
		for (unsigned bits = 0; bits < 256; bits++)
			for (unsigned lane = 0, code = 0; lane < 8; lane++)
				of[bits][lane] = static_cast<uint16_t>(((bits >> lane & 1) != 0 ? code++ : kZero) << 8 | kZero);
	}
};
constexpr Expansions kExpansions;

struct Avx2Scores {
	template <Direction direction>
	static const uint8_t *apply_word(const uint64_t *word, const uint8_t *codes, uint16_t weight, uint16_t *scores)
	{
		const auto *bytes = reinterpret_cast<const uint8_t *>(word);
		const __m256i weights = _mm256_set1_epi16(static_cast<int16_t>(weight));
		for (size_t i = 0; i < 4; i++) {
			const uint64_t low = bytes[2 * i], high = bytes[2 * i + 1];
			const uint8_t *high_codes = codes + _mm_popcnt_u64(low);
			const __m256i expanded = _mm256_shuffle_epi8(load_halves(codes, high_codes),
														 load_halves(kExpansions.of[low], kExpansions.of[high]));
			codes = high_codes + _mm_popcnt_u64(high);
			apply<direction>(expanded, weights, reinterpret_cast<__m256i *>(scores) + i);
		}
		return codes;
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

	static __m256i load_halves(const void *low, const void *high)
	{
		return _mm256_loadu2_m128i(static_cast<const __m128i *>(high), static_cast<const __m128i *>(low));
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
