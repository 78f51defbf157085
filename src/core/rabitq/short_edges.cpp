/*
 * short_edges.cpp: refine_short_edges() of vecext/rabitq.h. It is the same for all instruction sets.
 */
#include <array>
#include <cmath>
#include <cstring>

#include "vecext/rabitq.h"

namespace vecext {

namespace {

using FourFloats = float __attribute__((vector_size(16)));

/* What four bits of a plane add to their components of x, in units of the plane's weight. */
constexpr auto kHalvesOfNibble = [] {
	std::array<std::array<float, 4>, 16> halves = {};
	for (uint32_t nibble = 0; nibble < 16; nibble++)
		for (uint32_t bit = 0; bit < 4; bit++)
			halves[nibble][bit] = (nibble >> bit & 1) != 0 ? 0.5F : -0.5F;
	return halves;
}();

FourFloats times_nibble(const float *values, uint64_t bits)
{
	FourFloats four, halves;
	memcpy(&four, values, sizeof four);
	memcpy(&halves, kHalvesOfNibble[bits & 15].data(), sizeof halves);
	return four * halves;
}

/* <x, q'>. `word` is the first of a slot in its block. */
float unrounded_product(const CodeQuery &query, const uint64_t *word)
{
	float product = 0;
	for (int plane = 0; plane < query.bits; plane++) {
		FourFloats sum = {};
		for (const float *q = query.rotated; q < query.rotated + query.padded; word += kBlockSlots)
			for (uint64_t bits = *word, quarter = 0; quarter < 4; quarter++, bits >>= 16, q += 16)
				sum += (times_nibble(q, bits) + times_nibble(q + 4, bits >> 4)) +
					   (times_nibble(q + 8, bits >> 8) + times_nibble(q + 12, bits >> 12));
		product += static_cast<float>(1 << plane) * ((sum[0] + sum[1]) + (sum[2] + sum[3]));
	}
	return product;
}

/* Below this length, the query's rounding errs half as much as the code does for a query one edge away.
 * The bound holds for all code_bits, since queries have more planes for finer codes. Scales are negative. */
bool is_short_edge(float scale, float step)
{
	constexpr float kSteps = 4;
	return (static_cast<int>(scale < 0) & static_cast<int>(scale > -kSteps * step)) != 0;
}

/* Far from the node, the estimates of short edges stand out of the rounding error. */
bool drown_in_rounding(const CodeQuery &query, const float *scale, uint32_t count, const float *estimates)
{
	constexpr float kDeviations = 8, kRoundingVariance = 1.0F / 12;
	constexpr float kMeanSquareOfCode[kMaxCodeBits + 1] = {0, 0.25F, 0.89F, 0, 8.8F};
	const float noise = kRoundingVariance * kMeanSquareOfCode[query.bits] * static_cast<float>(query.padded);
	float excess = 0;
	for (uint32_t j = 0; j < count; j++)
		if (is_short_edge(scale[j], query.step)) {
			const float signal = estimates[j] / (scale[j] * query.step);
			excess += signal * signal - kDeviations * kDeviations * noise;
		}
	return excess < 0;
}

} /* namespace */

void refine_short_edges(const CodeQuery &query, const uint64_t *codes, const float *add, const float *scale,
						uint32_t count, float *estimates) noexcept
{
	/* Ordinary data pays only for this loop, which compilers vectorize. */
	uint32_t short_edges = 0;
	for (uint32_t j = 0; j < kBlockSlots; j++)
		short_edges += is_short_edge(scale[j], query.step) ? 1 : 0;
	if (short_edges == 0 || !drown_in_rounding(query, scale, count, estimates))
		return;
	for (uint32_t j = 0; j < count; j++)
		if (is_short_edge(scale[j], query.step))
			estimates[j] = add[j] + scale[j] * unrounded_product(query, codes + j);
}

} /* namespace vecext */
