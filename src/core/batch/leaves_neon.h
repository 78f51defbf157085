/* leaves_neon.h: what leaf_loops.h needs on 64-bit ARM. */
#pragma once

#include "core/batch/leaf_loops.h"
#include "core/kernels/neon_bytes.h"

namespace vecext::batch {
namespace {

struct NeonLeaves {
	using Ints [[gnu::vector_size(16)]] = int32_t;
	using Floats [[gnu::vector_size(16)]] = float;
	using Bytes [[gnu::vector_size(16)]] = uint8_t;
	static constexpr uint32_t kTile = 4;
	static constexpr bool kShortSums = false;

	/* The unsigned bytes have 7 bits, so they are the same as signed ones. */
	static Ints add_quads(Ints sums, Ints u, Ints s)
	{
		return Ints(add_quad_products(int32x4_t(sums), int8x16_t(u), int8x16_t(s)));
	}

	static int32_t total(Ints ints) { return vaddvq_s32(int32x4_t(ints)); }

	static uint32_t compress(Ints mask, Ints keys, Ints rows, int32_t *to_keys, int32_t *to_rows)
	{
		return total(mask) == 0 ? 0 : CompressByLane::compress(mask, keys, rows, to_keys, to_rows);
	}
};

} /* namespace */
} /* namespace vecext::batch */
