/* lanes_neon.h: what lane_loops.h needs on 64-bit ARM. */
#pragma once

#include "core/kernels/neon_bytes.h"
#include "core/multivector/lane_loops.h"

namespace vecext::multivector {
namespace {

struct NeonLanes {
	using Floats = float32x4_t;
	using Ints = int32x4_t;
	using Bytes = uint8x16_t;

	static Floats multiply_add(Floats x, Floats y, Floats sum) { return vfmaq_f32(sum, x, y); }

	/* Lanes have 7 bits, so they are the same as signed bytes. */
	static Ints add_quads(Ints sum, Ints lanes, Ints codes)
	{
		return add_quad_products(sum, vreinterpretq_s8_s32(lanes), vreinterpretq_s8_s32(codes));
	}

	static void store_bytes(Ints ints, uint8_t *to)
	{
		const uint32x4_t words = vreinterpretq_u32_s32(ints);
		store_as(to, vgetq_lane_u32(vreinterpretq_u32_u8(low_bytes(words, words, words, words)), 0));
	}

	static uint32_t sum_of_bytes(Bytes bytes) { return vaddlvq_u8(bytes); }
};

} /* namespace */
} /* namespace vecext::multivector */
