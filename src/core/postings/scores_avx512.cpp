/* scores_avx512.cpp: the score kernels for AVX-512 with VBMI2, whose vpexpandb places the codes of a whole word. */
#include <immintrin.h>

#include "core/postings/score_loops.h"

namespace vecext::postings {
namespace {

struct Avx512Scores {
	template <Direction direction>
	static const uint8_t *apply_word(uint64_t word, const uint8_t *codes, uint16_t weight, uint16_t *scores)
	{
		const __m512i zero = _mm512_setzero_si512(), weights = _mm512_set1_epi16(static_cast<int16_t>(weight));
		__m512i expanded = _mm512_maskz_expand_epi8(word, _mm512_loadu_si512(codes));
		if constexpr (direction == Direction::kSubtract)
			expanded = _mm512_subs_epu8(expanded, _mm512_set1_epi8(1));
		/* Unpacking works within lanes of 16 bytes, so each lane needs 8 codes from each half. */
		expanded = _mm512_permutexvar_epi64(_mm512_set_epi64(7, 3, 6, 2, 5, 1, 4, 0), expanded);
		apply<direction>(_mm512_mulhi_epu16(_mm512_unpacklo_epi8(zero, expanded), weights), scores);
		apply<direction>(_mm512_mulhi_epu16(_mm512_unpackhi_epi8(zero, expanded), weights), scores + 32);
		return codes + __builtin_popcountll(word);
	}

	template <Direction direction> static void apply(__m512i products, uint16_t *scores)
	{
		const __m512i old = _mm512_loadu_si512(scores);
		if constexpr (direction == Direction::kAdd)
			_mm512_storeu_si512(scores, _mm512_add_epi16(old, products));
		else
			_mm512_storeu_si512(scores, _mm512_sub_epi16(old, products));
	}

	static uint64_t at_least(const uint16_t *scores, uint16_t least)
	{
		const __m512i limit = _mm512_set1_epi16(static_cast<int16_t>(least));
		const uint64_t low = _mm512_cmpge_epu16_mask(_mm512_loadu_si512(scores), limit);
		const uint64_t high = _mm512_cmpge_epu16_mask(_mm512_loadu_si512(scores + 32), limit);
		return low | high << 32;
	}
};

} /* namespace */

constinit const ScoreKernels kAvx512ScoreKernels = score_kernels_of<Avx512Scores>();

} /* namespace vecext::postings */
