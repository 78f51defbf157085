/* walk_neon.h: the walk's kernels for 64-bit ARM. See "The trap" in src/core/kernels/README.md. */
#pragma once

#include "core/kernels/neon_bytes.h"
#include "core/packed/estimate_loop.h"

namespace vecext::packed {
namespace {

void prefetch_line(const void *base, size_t offset)
{
	__builtin_prefetch(static_cast<const char *>(base) + offset, 0, kIntoSecondCache);
}

/* Sums of the products of 16 bytes with 16 shorts. */
struct ProductSums {
	int32x4_t first = {}, second = {};

#if defined(__ARM_FEATURE_DOTPROD)
	/* A short is 256 * high + low, both of them signed bytes. */
	void add(int8x16_t bytes, int16x8_t front, int16x8_t back)
	{
		const int8x16_t low = vuzp1q_s8(vreinterpretq_s8_s16(front), vreinterpretq_s8_s16(back));
		const int8x16_t high = vaddhn_high_s16(vaddhn_s16(front, vdupq_n_s16(128)), back, vdupq_n_s16(128));
		first = vdotq_s32(first, bytes, low);
		second = vdotq_s32(second, bytes, high);
	}
	int32x4_t lanes() const { return first + vshlq_n_s32(second, 8); }
#else
	void add(int8x16_t bytes, int16x8_t front, int16x8_t back)
	{
		const int16x8_t low = vmovl_s8(vget_low_s8(bytes)), high = vmovl_high_s8(bytes);
		first = vmlal_high_s16(vmlal_s16(first, vget_low_s16(low), vget_low_s16(front)), low, front);
		second = vmlal_high_s16(vmlal_s16(second, vget_low_s16(high), vget_low_s16(back)), high, back);
	}
	int32x4_t lanes() const { return first + second; }
#endif
};

int32_t product(const int8_t *vector, const int16_t *query, uint32_t dims, const void *ahead) noexcept
{
	ProductSums sums[kCacheLine / 16];
	for (size_t line = 0; line < dims; line += kCacheLine) {
		prefetch_line(ahead, line);
#pragma GCC unroll 4
		for (size_t part = 0; part < kCacheLine / 16; part++) {
			const size_t at = line + 16 * part;
			sums[part].add(vld1q_s8(vector + at), vld1q_s16(query + at), vld1q_s16(query + at + 8));
		}
	}
	return vaddvq_s32(sums[0].lanes() + sums[1].lanes() + sums[2].lanes() + sums[3].lanes());
}

struct LevelSums {
	int32x4_t sums[kCacheLine / 16] = {};

	template <int kBits> void add(const uint8_t *line, const int8_t *weights)
	{
#pragma GCC unroll 4
		for (size_t part = 0; part < kCacheLine / 16; part++) {
			uint8x16_t levels = vld1q_u8(line + 16 * part);
#pragma GCC unroll 8
			for (size_t field = 0; field < 8 / kBits; field++) {
				const int8x16_t lowest = vreinterpretq_s8_u8(levels & vdupq_n_u8((1 << kBits) - 1));
				sums[part] = add_products(sums[part], lowest, vld1q_s8(weights + field * kCacheLine + 16 * part));
				levels = vshrq_n_u8(levels, kBits);
			}
		}
	}
	int32_t total() const { return vaddvq_s32(sums[0] + sums[1] + sums[2] + sums[3]); }
};

template <class Compare> uint32_t compare_16(const float *values, Compare compare)
{
	const auto mask = [&](size_t at) { return compare(vld1q_f32(values + at)); };
	return bits_of_mask(low_bytes(mask(0), mask(4), mask(8), mask(12)));
}

uint32_t least(const float *values, uint32_t count) noexcept
{
	float32x4_t lows = vld1q_f32(values);
	for (const float *at = values; at < values + count; at += 16)
		lows = vminq_f32(lows, vminq_f32(vminq_f32(vld1q_f32(at), vld1q_f32(at + 4)),
										 vminq_f32(vld1q_f32(at + 8), vld1q_f32(at + 12))));
	const float32x4_t low = vdupq_n_f32(vminvq_f32(lows));
	const auto is_least = [=](float32x4_t four) { return vceqq_f32(four, low); };
	for (uint32_t at = 0; at < count; at += 16)
		if (const uint32_t equal = compare_16(values + at, is_least); equal != 0)
			return at + __builtin_ctz(equal);
	return 0;
}

constexpr WalkKernels kNeonWalkLoops = {product, estimate<LevelSums>, least};

} /* namespace */
} /* namespace vecext::packed */
