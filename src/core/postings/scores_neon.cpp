/*
 * scores_neon.cpp: the score kernels for 64-bit ARM.
 *
 * Eight bits of a column select a pattern that moves their codes into the lanes of their documents.
 * NEON has no high half of an unsigned product, so the two bytes of a weight are multiplied apart.
 */
#include "core/kernels/neon_bytes.h"
#include "core/postings/score_loops.h"

namespace vecext::postings {
namespace {

struct Expansions {
	alignas(64) uint8_t of[256][8] = {};

	constexpr Expansions()
	{
		constexpr unsigned kZero = 255; /* a place beyond the register */
		for (unsigned bits = 0; bits < 256; bits++)
			for (unsigned lane = 0, code = 0; lane < 8; lane++)
				of[bits][lane] = static_cast<uint8_t>((bits >> lane & 1) != 0 ? code++ : kZero);
	}
};
constexpr Expansions kExpansions;

struct NeonScores {
	template <Direction direction>
	static const uint8_t *apply_word(uint64_t word, const uint8_t *codes, uint16_t weight, uint16_t *scores)
	{
		/* Byte i counts the bits of the bytes 0 to i. */
		const uint64_t ends = vget_lane_u64(vreinterpret_u64_u8(vcnt_u8(vcreate_u8(word))), 0) * 0x0101010101010101;
#pragma GCC unroll 8
		for (int first = 0; first < 64; first += 8) {
			const uint8x8_t packed = vld1_u8(codes + (ends << 8 >> first & 255));
			const uint8x8_t pattern = vld1_u8(kExpansions.of[word >> first & 255]);
			apply<direction>(vqtbl1_u8(vcombine_u8(packed, vdup_n_u8(0)), pattern), weight, scores + first);
		}
		return codes + (ends >> 56);
	}

	template <Direction direction> static void apply(uint8x8_t codes, uint16_t weight, uint16_t *scores)
	{
		if constexpr (direction == Direction::kSubtract)
			codes = vqsub_u8(codes, vdup_n_u8(1));
		const uint8x8_t high = vdup_n_u8(weight >> 8), low = vdup_n_u8(weight & 255);
		const uint16x8_t old = vld1q_u16(scores), fraction = vmull_u8(codes, low) >> 8;
		if constexpr (direction == Direction::kAdd)
			vst1q_u16(scores, vmlal_u8(old, codes, high) + fraction);
		else
			vst1q_u16(scores, vmlsl_u8(old, codes, high) - fraction);
	}

	static uint64_t at_least(const uint16_t *scores, uint16_t least)
	{
		uint16x8_t most = vld1q_u16(scores);
		for (uint32_t first = 8; first < kWordBits; first += 8)
			most = vmaxq_u16(most, vld1q_u16(scores + first));
		if (vmaxvq_u16(most) < least)
			return 0;
		const auto reach = [&](uint32_t first) { return vcgeq_u16(vld1q_u16(scores + first), vdupq_n_u16(least)); };
		uint64_t found = 0;
		for (uint32_t first = 0; first < kWordBits; first += 16)
			found |= uint64_t{bits_of_mask(low_bytes(reach(first), reach(first + 8)))} << first;
		return found;
	}
};

} /* namespace */

constinit const ScoreKernels kNeonScoreKernels = score_kernels_of<NeonScores>();

} /* namespace vecext::postings */
