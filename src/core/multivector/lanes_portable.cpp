/* lanes_portable.cpp: the lane kernels for any CPU, in registers of 128 bits. */
#include "core/multivector/lane_loops.h"

namespace vecext::multivector {
namespace {

struct PortableLanes {
	using Floats [[gnu::vector_size(16)]] = float;
	using Ints [[gnu::vector_size(16)]] = int32_t;
	using Bytes [[gnu::vector_size(16)]] = uint8_t;
	using Shorts [[gnu::vector_size(16)]] = int16_t;

	static Floats multiply_add(Floats x, Floats y, Floats sum) { return x * y + sum; }

	/* Multiplies in 16 bits, which every architecture can. The even and the odd bytes take turns. */
	static Ints add_quads(Ints sum, Ints lanes, Ints codes)
	{
		const auto left = __builtin_bit_cast(Shorts, lanes), right = __builtin_bit_cast(Shorts, codes);
		const Shorts even = ((right & 0xff) ^ 0x80) - 0x80;
		const auto pairs = __builtin_bit_cast(Ints, (left & 0xff) * even + (left >> 8) * (right >> 8));
		return sum + (((pairs & 0xffff) ^ 0x8000) - 0x8000) + (pairs >> 16);
	}

	static void store_bytes(Ints ints, uint8_t *to)
	{
		for (size_t i = 0; i < sizeof ints / sizeof(int32_t); i++)
			to[i] = static_cast<uint8_t>(ints[i]);
	}

	static uint32_t sum_of_bytes(Bytes bytes)
	{
		uint32_t sum = 0;
		for (size_t i = 0; i < sizeof bytes; i++)
			sum += bytes[i];
		return sum;
	}
};

} /* namespace */

constinit const LaneKernels kPortableLaneKernels = LaneLoops<PortableLanes>::table();

} /* namespace vecext::multivector */
