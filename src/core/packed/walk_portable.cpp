/* walk_portable.cpp: the walk's kernels as plain loops. They define what the other sets compute. */
#include <algorithm>

#include "core/packed/estimate_loop.h"

namespace vecext::packed {
namespace {

int32_t plain_product(const int8_t *vector, const int16_t *query, uint32_t dims, const void *ahead) noexcept
{
	uint32_t sum = 0;
	for (uint32_t at = 0; at < dims; at += kCacheLine) {
		__builtin_prefetch(static_cast<const char *>(ahead) + at);
		for (uint32_t d = at; d < at + kCacheLine; d++)
			sum += static_cast<uint32_t>(vector[d] * query[d]);
	}
	return static_cast<int32_t>(sum);
}

struct PlainSums {
	int32_t sum = 0;

	template <int kBits> void add(const uint8_t *line, const int8_t *weights)
	{
		for (int shift = 0; shift < 8; shift += kBits, weights += kCacheLine)
			for (size_t at = 0; at < kCacheLine; at++)
				sum += (line[at] >> shift & ((1 << kBits) - 1)) * weights[at];
	}
	int32_t total() const { return sum; }
};

uint32_t plain_least(const float *values, uint32_t count) noexcept
{
	return static_cast<uint32_t>(std::min_element(values, values + count) - values);
}

} /* namespace */

constinit const WalkKernels kPortableWalkKernels = {plain_product, estimate<PlainSums>, plain_least};

} /* namespace vecext::packed */
