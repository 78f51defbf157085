/* leaves_portable.cpp: the leaf kernels for any CPU, in the compiler's own vectors. */
#include "core/batch/leaf_loops.h"

namespace vecext::batch {
namespace {

struct PortableLeaves : CompressByLane {
	using Ints [[gnu::vector_size(16)]] = int32_t;
	using Floats [[gnu::vector_size(16)]] = float;
	using Bytes [[gnu::vector_size(16)]] = uint8_t;
	using Shorts [[gnu::vector_size(16)]] = int16_t;
	using Words [[gnu::vector_size(16)]] = uint16_t;
	static constexpr uint32_t kTile = 2;
	static constexpr bool kShortSums = true;

	static Ints add_quads(Ints sums, Ints u, Ints s)
	{
		const auto low = Words(Shorts(Words(s) << 8) >> 8), high = Words(Shorts(s) >> 8);
		return Ints(Words(sums) + (Words(u) & 0xff) * low + (Words(u) >> 8) * high);
	}

	static Ints widen(Ints sums) { return (sums << 16 >> 16) + (sums >> 16); }
	static int32_t total(Ints ints) { return ints[0] + ints[1] + ints[2] + ints[3]; }
};

} /* namespace */

constinit const LeafKernels kPortableLeafKernels = LeafLoops<PortableLeaves>::table();

} /* namespace vecext::batch */
