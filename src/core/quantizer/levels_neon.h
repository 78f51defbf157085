/*
 * levels_neon.h: scores codes on 64-bit ARM, by products of signed bytes.
 *
 * A lane takes at most 4 * 128 * 128 from a block, and there are at most 2,048 blocks. So the four sums
 * of a code together still fit 32 bits in each lane.
 */
#pragma once

#include "core/kernels/neon_bytes.h"

#define VECEXT_LANE_BYTES 16
#include "core/quantizer/level_loops.h"

namespace vecext {
namespace {

/* Bytes are signed, so a level of 8 bits is taken less this. */
template <int bits> constexpr uint8_t kLevelOffset = bits == 8 ? 128 : 0;

/* The levels 16 * part to 16 * part + 15 of a block. */
template <int bits> int8x16_t unpack_part(const uint8_t *code, int part)
{
	if constexpr (bits == 8)
		return vreinterpretq_s8_u8(vld1q_u8(code + 16 * part) ^ kLevelOffset<bits>);
	uint8x16_t levels = {};
	if constexpr (bits >= 4) {
		const uint8x16_t pairs = vld1q_u8(code + 16 * (part % 2));
		levels = part < 2 ? pairs & 15 : pairs >> 4;
	}
	const uint8x16_t places = vcombine_u8(vdup_n_u8(2 * part), vdup_n_u8(2 * part + 1));
	for (int bit = bits >= 4 ? 4 : 0; bit < bits; bit++) {
		const uint8x16_t plane = vcombine_u8(vld1_u8(code + 8 * bit), vdup_n_u8(0));
		const uint8x16_t is_set = vtstq_u8(vqtbl1q_u8(plane, places), bit_of_each_byte());
		levels = vbslq_u8(vdupq_n_u8(1 << bit), is_set, levels);
	}
	return vreinterpretq_s8_u8(levels);
}

int64_t sum_of_parts(const int32x4_t *parts)
{
	return vaddlvq_s32(parts[0] + parts[1] + parts[2] + parts[3]);
}

template <int bits, bool kIsWide>
void sum_levels(const QueryLevels &query, const uint8_t *codes, size_t stride, uint32_t count, int64_t *sums) noexcept
{
	for (uint32_t i = 0; i < count; i++, codes += stride) {
		int32x4_t high[4] = {}, low[4] = {};
		for (size_t w = 0; w < query.blocks; w++) {
#pragma GCC unroll 4
			for (int part = 0; part < 4; part++) {
				const int8x16_t levels = unpack_part<bits>(codes + w * 8 * bits, part);
				low[part] = add_products(low[part], levels, vld1q_s8(query.low + w * 64 + 16 * part));
				if constexpr (kIsWide)
					high[part] = add_products(high[part], levels, vld1q_s8(query.high + w * 64 + 16 * part));
			}
		}
		sums[i] = sum_of_parts(high) * 256 + sum_of_parts(low) + kLevelOffset<bits> * query.sum;
	}
}

constexpr LevelKernels kNeonLevelLoops = {
	{nullptr, sum_levels<1, false>, sum_levels<2, false>, sum_levels<3, false>, sum_levels<4, false>,
	 sum_levels<5, false>, sum_levels<6, false>, nullptr, nullptr},
	{nullptr, sum_levels<1, true>, nullptr, nullptr, nullptr, nullptr, nullptr, sum_levels<7, true>,
	 sum_levels<8, true>},
	sum_tables,
	centroid_parts,
	least_of_256,
};

} /* namespace */
} /* namespace vecext */
