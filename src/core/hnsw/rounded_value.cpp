/* rounded_value.cpp: see vecext/hnsw/rounded_value.h. */
#include "vecext/hnsw/rounded_value.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace vecext::hnsw {

namespace {

/* 0 if squares of the vector's elements may underflow. */
float unit_of(const float *values, uint32_t dims)
{
	constexpr int kMagnitudeBits = 15;
	float largest = 0;
#pragma omp simd reduction(max : largest)
	for (uint32_t d = 0; d < dims; d++)
		largest = std::fabs(values[d]) > largest ? std::fabs(values[d]) : largest;
	if (largest < 0x1p-40F)
		return 0;
	const float unit = std::ldexp(1.0F, std::ilogb(largest) + 1 - kMagnitudeBits);
	return largest <= INT16_MAX * unit ? unit : 2 * unit;
}

} /* namespace */

bool round_elements(const float *values, uint32_t dims, float *rounded) noexcept
{
	/* Adding kRounder leaves no bits for a fraction. */
	constexpr float kRounder = 0x1.8p23F, kFewUnits = 256;
	const float unit = unit_of(values, dims);
	if (unit == 0)
		return false;
	uint32_t steps = 0, small_steps = 0;
	for (size_t d = 1; d < dims; d++) {
		const float step = std::fabs(values[d] - values[d - 1]);
		steps += static_cast<uint32_t>(step > 0);
		small_steps += static_cast<uint32_t>(step > 0) & static_cast<uint32_t>(step < kFewUnits * unit);
	}
	const float factor = 1 / unit;
	for (uint32_t d = 0; d < dims; d++)
		rounded[d] = (values[d] * factor + kRounder - kRounder) * unit;
	return 2 * small_steps <= steps;
}

bool pack_rounded(const float *values, uint32_t dims, void *stored) noexcept
{
	const float unit = *static_cast<float *>(stored) = unit_of(values, dims);
	if (unit == 0)
		return false;
	auto *integers = reinterpret_cast<int16_t *>(static_cast<float *>(stored) + 1);
	const float factor = 1 / unit;
	uint32_t changed = 0;
	for (uint32_t d = 0; d < dims; d++) {
		const auto whole = static_cast<int32_t>(values[d] * factor);
		integers[d] = static_cast<int16_t>(whole);
		changed |= std::bit_cast<uint32_t>(static_cast<float>(whole) * unit) ^ std::bit_cast<uint32_t>(values[d]);
	}
	return changed == 0;
}

float unpack_rounded(const void *stored, uint32_t dims, float *values) noexcept
{
	const float unit = *static_cast<const float *>(stored);
	const auto *integers = reinterpret_cast<const int16_t *>(static_cast<const float *>(stored) + 1);
	for (uint32_t d = 0; d < dims; d++)
		values[d] = static_cast<float>(integers[d]) * unit;
	return unit / 2 * std::sqrt(static_cast<float>(dims));
}

/* The triangle inequality, or Cauchy-Schwarz. Under kCosine it applies to the normalised vectors. */
float rounding_margin(Metric metric, float distance, float error, float norm) noexcept
{
	constexpr float kSpare = 1.05F, kArithmetic = 2e-6F;
	if (error == 0)
		return 0;
	const float arithmetic = kArithmetic * (metric == Metric::kCosine ? 1 : std::fabs(distance));
	if (metric == Metric::kInnerProduct)
		return kSpare * error * norm + arithmetic;
	const float moved = kSpare * (metric == Metric::kCosine ? error / norm : error);
	return (2 * std::sqrt(std::max(distance, 0.0F)) + moved) * moved + arithmetic;
}

} /* namespace vecext::hnsw */
