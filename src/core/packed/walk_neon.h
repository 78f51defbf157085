/* walk_neon.h: the walk's kernels for 64-bit ARM. See "The trap" in src/core/kernels/README.md. */
#pragma once

#include "core/kernels/neon_bytes.h"
#include "vecext/packed/kernels.h"

namespace vecext::packed {
namespace {

void prefetch_line(const void *base, size_t offset)
{
	__builtin_prefetch(static_cast<const char *>(base) + offset, 0, kIntoSecondCache);
}

uint16x8_t round_to_shorts(float32x4_t first, float32x4_t second)
{
	return vqmovun_high_s32(vqmovun_s32(vcvtnq_s32_f32(first)), vcvtnq_s32_f32(second));
}

void make_tables(const float *values, uint32_t dims, float factor, uint8_t *tables) noexcept
{
	const float32x4_t sign0 = float32x4_t{-1, 1, -1, 1} * factor, sign1 = float32x4_t{-1, -1, 1, 1} * factor;
	for (const float *four = values; four < values + dims; four += 4, tables += 16) {
		const float32x4_t two = vdupq_n_f32(kTableTop / 2.0F) + sign0 * four[0] + sign1 * four[1];
		const float third = factor * four[2], last = factor * four[3];
		const float32x4_t minus = two - third, plus = two + third;
		const uint8x16_t bytes = vqmovn_high_u16(vqmovn_u16(round_to_shorts(minus - last, plus - last)),
												 round_to_shorts(minus + last, plus + last));
		vst1q_u8(tables, vminq_u8(bytes, vdupq_n_u8(kTableTop)));
	}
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

/* Sums of 16 bytes, each in 16 bits. */
struct ByteSums {
	uint16x8_t front = {}, back = {};

	void add(uint8x16_t bytes)
	{
		front = vaddw_u8(front, vget_low_u8(bytes));
		back = vaddw_high_u8(back, bytes);
	}
	/* Slots have the even bytes first. */
	void store_by_slot(uint16_t *sums) const
	{
		vst1q_u16(sums, vuzp1q_u16(front, back));
		vst1q_u16(sums + 8, vuzp2q_u16(front, back));
	}
};

void scan(const Edges &edges, const uint8_t *tables, uint32_t dims, ScanTerms terms, const void *ahead,
		  float *estimates) noexcept
{
	const auto *codes = reinterpret_cast<const uint8_t *>(&edges + 1);
	for (size_t at = 0; at < sizeof(Edges); at += kCacheLine)
		prefetch_line(ahead, at);
	ByteSums first, second;
	for (size_t line = 0; line < size_t{dims} * 4; line += kCacheLine) {
		prefetch_line(ahead, sizeof(Edges) + line);
		uint8x16_t low = {}, high = {};
#pragma GCC unroll 4
		for (size_t part = 0; part < kCacheLine; part += 16) {
			const uint8x16_t code = vld1q_u8(codes + line + part), table = vld1q_u8(tables + line + part);
			low += vqtbl1q_u8(table, code & 15);
			high += vqtbl1q_u8(table, code >> 4);
		}
		first.add(low);
		second.add(high);
	}
	uint16_t sums[kGroupSlots];
	first.store_by_slot(sums);
	second.store_by_slot(sums + 16);
	const float zero = kTableTop / 8.0F * static_cast<float>(dims);
	for (size_t slot = 0; slot < kGroupSlots; slot += 4) {
		const float32x4_t signed_sum = (vcvtq_f32_u32(vmovl_u16(vld1_u16(sums + slot))) - zero) * terms.table_unit;
		const float32x4_t scale = vreinterpretq_f32_u32(vshll_n_u16(vld1_u16(edges.scale + slot), 16));
		vst1q_f32(estimates + slot, (terms.score + vld1q_f32(edges.add + slot)) + scale * signed_sum);
	}
}

template <class Compare> uint32_t compare_16(const float *values, Compare compare)
{
	const auto mask = [&](size_t at) { return compare(vld1q_f32(values + at)); };
	return bits_of_mask(low_bytes(mask(0), mask(4), mask(8), mask(12)));
}

uint32_t below(const float *values, float limit) noexcept
{
	const auto is_below = [=](float32x4_t four) { return vcltq_f32(four, vdupq_n_f32(limit)); };
	return compare_16(values, is_below) | compare_16(values + 16, is_below) << 16;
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

constexpr WalkKernels kNeonWalkLoops = {make_tables, product, scan, below, least};

} /* namespace */
} /* namespace vecext::packed */
