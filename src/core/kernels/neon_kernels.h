/*
 * neon_kernels.h: the kernels for 64-bit ARM, which neon.cpp and neon_dot.cpp each compile.
 *
 * Floats is a pair of registers, and is added up in the order of avx2.cpp. So distances have the bits
 * of AVX2, and the eight registers of a sum keep four multipliers busy.
 */
#pragma once

#include "core/kernels/neon_bytes.h"
#include "core/kernels/sets.h"

namespace vecext {
namespace {

constexpr size_t kAccumulators = 4;

struct Floats {
	static constexpr size_t size = 8;
	float32x4_t low, high;

	explicit Floats(float x) noexcept : low(vdupq_n_f32(x)), high(low) {}
	Floats(float32x4_t first, float32x4_t second) noexcept : low(first), high(second) {}

	friend Floats operator+(Floats x, Floats y) noexcept { return {x.low + y.low, x.high + y.high}; }
	friend Floats operator-(Floats x, Floats y) noexcept { return {x.low - y.low, x.high - y.high}; }
	friend Floats operator*(Floats x, Floats y) noexcept { return {x.low * y.low, x.high * y.high}; }
	friend Floats abs(Floats x) noexcept { return {vabsq_f32(x.low), vabsq_f32(x.high)}; }
};

Floats multiply_add(Floats x, Floats y, Floats sum) noexcept
{
	return {vfmaq_f32(sum.low, x.low, y.low), vfmaq_f32(sum.high, x.high, y.high)};
}

float sum_of_lanes(Floats x) noexcept
{
	const float32x4_t four = x.low + x.high;
	return vpadds_f32(vget_low_f32(vpaddq_f32(four, four)));
}

Floats load(const float *from) noexcept
{
	return {vld1q_f32(from), vld1q_f32(from + 4)};
}

void store(float *to, Floats x) noexcept
{
	vst1q_f32(to, x.low);
	vst1q_f32(to + 4, x.high);
}

Floats load(const uint16_t *from) noexcept
{
	const float16x8_t halves = vreinterpretq_f16_u16(vld1q_u16(from));
	return {vcvt_f32_f16(vget_low_f16(halves)), vcvt_high_f32_f16(halves)};
}

void store(uint16_t *to, Floats x) noexcept
{
	vst1q_u16(to, vreinterpretq_u16_f16(vcvt_high_f16_f32(vcvt_f16_f32(x.low), x.high)));
}

using Bytes = uint8x16_t;

Bytes load(const uint8_t *from) noexcept
{
	return vld1q_u8(from);
}

Bytes load(const int8_t *from) noexcept
{
	return vreinterpretq_u8_s8(vld1q_s8(from));
}

template <class Element> auto load_first(const Element *from, size_t n) noexcept
{
	Element lanes[sizeof(Element) == 1 ? sizeof(Bytes) : Floats::size] = {};
	/* A fixed number of steps keeps a call of memcpy out, which would spill all sums. */
#pragma GCC unroll 16
	for (size_t i = 0; i + 1 < sizeof lanes / sizeof(Element); i++)
		if (i < n)
			lanes[i] = from[i];
	return load(lanes);
}

template <class Element> void store_first(Element *to, Floats x, size_t n) noexcept
{
	Element lanes[Floats::size];
	store(lanes, x);
	__builtin_memcpy(to, lanes, n * sizeof(Element));
}

uint32x4_t as_sums(Bytes x) noexcept
{
	return vreinterpretq_u32_u8(x);
}

Bytes flip_sign_bits(Bytes x) noexcept
{
	return x ^ vdupq_n_u8(128);
}

Bytes distances(Bytes a, Bytes b) noexcept
{
	return vabdq_u8(a, b);
}

Bytes add_32(Bytes x, Bytes y) noexcept
{
	return vreinterpretq_u8_u32(as_sums(x) + as_sums(y));
}

uint32_t sum_of_32(Bytes x) noexcept
{
	return vaddvq_u32(as_sums(x));
}

/* The wide sums have lanes of 32 bits as well. They count the bits of up to 2 GB. */
Bytes add_64(Bytes x, Bytes y) noexcept
{
	return add_32(x, y);
}

uint64_t sum_of_64(Bytes x) noexcept
{
	return vaddlvq_u32(as_sums(x));
}

Bytes add_squares(Bytes sum, Bytes x) noexcept
{
	return vreinterpretq_u8_u32(add_products(as_sums(sum), x, x));
}

Bytes add_distances(Bytes sum, Bytes a, Bytes b) noexcept
{
	return vreinterpretq_u8_u32(add_bytes(as_sums(sum), distances(a, b)));
}

Bytes add_bits(Bytes sum, Bytes x) noexcept
{
	return vreinterpretq_u8_u32(add_bytes(as_sums(sum), vcntq_u8(x)));
}

struct UnsignedProducts {
	static constexpr size_t kWidth = sizeof(Bytes);
	uint32x4_t sum{};

	void add(Bytes a, Bytes b) noexcept { sum = add_products(sum, a, b); }
	void merge(const UnsignedProducts &other) noexcept { sum += other.sum; }
	uint32_t total() const noexcept { return vaddvq_u32(sum); }
};

struct SignedProducts : UnsignedProducts {
	void add(Bytes a, Bytes b) noexcept
	{
		sum = vreinterpretq_u32_s32(
			add_products(vreinterpretq_s32_u32(sum), vreinterpretq_s8_u8(a), vreinterpretq_s8_u8(b)));
	}
};

} /* namespace */
} /* namespace vecext */

#include "core/kernels/byte_kernels.h"
#include "core/kernels/float_kernels.h"
