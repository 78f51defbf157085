/*
 * neon_bytes.h: operations on bytes that all NEON kernels share.
 *
 * A file that ends in neon_dot.cpp is compiled with the dot product instructions, and gets the forms
 * that use them. Both forms are exact. See README.md, "The trap".
 */
#pragma once

#include <arm_neon.h>

#include <cstdint>

namespace vecext {
namespace {

#if defined(__ARM_FEATURE_DOTPROD)

/* Adds 16 products to the lanes. Only the sum over all lanes is defined. */
inline int32x4_t add_products(int32x4_t sums, int8x16_t a, int8x16_t b)
{
	return vdotq_s32(sums, a, b);
}

inline uint32x4_t add_products(uint32x4_t sums, uint8x16_t a, uint8x16_t b)
{
	return vdotq_u32(sums, a, b);
}

/* Adds to each lane the products of its own four bytes. No byte of `a` is -128. */
inline int32x4_t add_quad_products(int32x4_t sums, int8x16_t a, int8x16_t b)
{
	return vdotq_s32(sums, a, b);
}

/* Adds to each lane its own four bytes. */
inline uint32x4_t add_bytes(uint32x4_t sums, uint8x16_t bytes)
{
	return vdotq_u32(sums, bytes, vdupq_n_u8(1));
}

#else

inline int32x4_t add_products(int32x4_t sums, int8x16_t a, int8x16_t b)
{
	return vpadalq_s16(vpadalq_s16(sums, vmull_s8(vget_low_s8(a), vget_low_s8(b))), vmull_high_s8(a, b));
}

inline uint32x4_t add_products(uint32x4_t sums, uint8x16_t a, uint8x16_t b)
{
	return vpadalq_u16(vpadalq_u16(sums, vmull_u8(vget_low_u8(a), vget_low_u8(b))), vmull_high_u8(a, b));
}

inline int32x4_t add_quad_products(int32x4_t sums, int8x16_t a, int8x16_t b)
{
	return vpadalq_s16(sums, vpaddq_s16(vmull_s8(vget_low_s8(a), vget_low_s8(b)), vmull_high_s8(a, b)));
}

inline uint32x4_t add_bytes(uint32x4_t sums, uint8x16_t bytes)
{
	return vpadalq_u16(sums, vpaddlq_u8(bytes));
}

#endif

/* Byte i is 1 << i % 8. */
inline uint8x16_t bit_of_each_byte()
{
	return vreinterpretq_u8_u64(vdupq_n_u64(0x8040201008040201));
}

/* Bit i is set where byte i is. Each byte is 0 or 255, as comparisons leave it. */
inline uint16_t bits_of_mask(uint8x16_t mask)
{
	const uint8x16_t bits = mask & bit_of_each_byte();
	return vaddvq_u16(vreinterpretq_u16_u8(vzip1q_u8(bits, vextq_u8(bits, bits, 8))));
}

/* The lowest byte of each lane. */
inline uint8x16_t low_bytes(uint16x8_t a, uint16x8_t b)
{
	return vuzp1q_u8(vreinterpretq_u8_u16(a), vreinterpretq_u8_u16(b));
}

inline uint8x16_t low_bytes(uint32x4_t a, uint32x4_t b, uint32x4_t c, uint32x4_t d)
{
	return low_bytes(vuzp1q_u16(vreinterpretq_u16_u32(a), vreinterpretq_u16_u32(b)),
					 vuzp1q_u16(vreinterpretq_u16_u32(c), vreinterpretq_u16_u32(d)));
}

} /* namespace */
} /* namespace vecext */
