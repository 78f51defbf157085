/* rounding.h: rounds a vector to integers, for records and for queries. */
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>

namespace vecext::packed {

struct Rounded {
	float unit, norm_squared, error; /* as in Head */
};

/* The largest magnitude becomes `top`. The values are finite. */
template <class Integer> Rounded round_to_integers(const float *values, uint32_t dims, int top, Integer *integers)
{
	/* Adding this leaves no bits for a fraction. Unlike nearbyint(), it vectorizes on every target. */
	constexpr float kRounder = 0x1.8p23f;
	float largest = 1e-30f;
#pragma omp simd reduction(max : largest)
	for (uint32_t d = 0; d < dims; d++)
		largest = std::fabs(values[d]) > largest ? std::fabs(values[d]) : largest;
	const float unit = largest / static_cast<float>(top), factor = 1 / unit;
	float squares = 0, errors = 0;
#pragma omp simd reduction(+ : squares, errors)
	for (uint32_t d = 0; d < dims; d++) {
		const float scaled = values[d] * factor, whole = scaled + kRounder - kRounder;
		integers[d] = static_cast<Integer>(static_cast<int32_t>(whole));
		squares += whole * whole;
		errors += (scaled - whole) * (scaled - whole);
	}
	return {unit, squares * unit * unit, std::sqrt(errors) * unit};
}

} /* namespace vecext::packed */
