/*
 * estimate_loop.h: WalkKernels::estimate for any instruction set. See "The trap" in src/core/kernels/README.md.
 *
 * A `Sums` adds up the products of one line's levels with their weights, by add<bits>(line, weights).
 */
#pragma once

#include "vecext/packed/kernels.h"

namespace vecext::packed {
namespace {

/* With kBytes known, the weights stay in registers. 0 stands for any size. */
template <class Sums, int kBits, size_t kBytes = 0>
void estimate_with(const CodeWeights weights, const CodeRun run, float *__restrict estimates)
{
	constexpr float kFarthest = 1e38F;
	const size_t bytes_of_code = kBytes != 0 ? kBytes : weights.bytes;
	for (uint32_t i = 0; i < run.count; i++) {
		const std::byte *bytes = run.codes + run.records[i] * run.stride;
		const std::byte *ahead =
			run.codes + run.records[i + kCodesAhead < run.known ? i + kCodesAhead : i] * run.stride;
		Sums sums;
#pragma GCC unroll 2
		for (size_t line = 0; line < bytes_of_code; line += kCacheLine) {
			__builtin_prefetch(ahead + line);
			sums.template add<kBits>(reinterpret_cast<const uint8_t *>(bytes + line),
									 weights.elements + line * (8 / kBits));
		}
		const auto *code = reinterpret_cast<const Code *>(bytes);
		const float product = static_cast<float>(2 * sums.total() - weights.offset) * weights.unit;
		const float estimate = (weights.norm_squared + code->bias) + code->scale * product;
		estimates[i] = __builtin_fabsf(estimate) < kFarthest ? estimate : kFarthest;
	}
}

template <class Sums> void estimate(const CodeWeights &weights, const CodeRun &run, float *estimates) noexcept
{
	if (weights.bits == 1 && weights.bytes == 2 * kCacheLine)
		estimate_with<Sums, 1, 2 * kCacheLine>(weights, run, estimates);
	else if (weights.bits == 1)
		estimate_with<Sums, 1>(weights, run, estimates);
	else if (weights.bits == 2)
		estimate_with<Sums, 2>(weights, run, estimates);
	else
		estimate_with<Sums, 4>(weights, run, estimates);
}

} /* namespace */
} /* namespace vecext::packed */
