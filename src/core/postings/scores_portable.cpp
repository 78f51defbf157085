/* scores_portable.cpp: the score kernels for any CPU. A column is read bit by bit. */
#include "core/postings/score_loops.h"

namespace vecext::postings {
namespace {

struct PortableScores {
	template <Direction direction>
	static const uint8_t *apply_word(uint64_t word, const uint8_t *codes, uint16_t weight, uint16_t *scores)
	{
		for (uint64_t bits = word; bits != 0; bits &= bits - 1)
			scores[__builtin_ctzll(bits)] += score_change<direction>(*codes++, weight);
		return codes;
	}

	static uint64_t at_least(const uint16_t *scores, uint16_t least)
	{
		/* Compilers vectorize the first loop, and it usually finds nothing. */
		uint16_t count = 0;
		for (uint32_t i = 0; i < kWordBits; i++)
			count += scores[i] >= least ? 1 : 0;
		uint64_t found = 0;
		for (uint32_t i = 0; count != 0 && i < kWordBits; i++)
			found |= static_cast<uint64_t>(scores[i] >= least) << i;
		return found;
	}
};

} /* namespace */

constinit const ScoreKernels kPortableScoreKernels = score_kernels_of<PortableScores>();

} /* namespace vecext::postings */
