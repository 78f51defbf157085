/*
 * rounded_value.h: vectors of floats in 16 bits an element, with a certain bound on what that changes.
 *
 * The stored form is a float, the unit, and then int16_t[dims]. The unit is the least power of two at which
 * the largest element fits. So unpacking is exact, and rounding twice changes nothing more.
 * All elements are finite.
 */
#pragma once

#include <cstddef>
#include <cstdint>

#include "vecext/metric.h"

namespace vecext::hnsw {

/* With fewer dimensions, the stored form would be no shorter than the floats. */
inline constexpr uint32_t kFewestRoundedDims = 3;

constexpr size_t rounded_bytes(uint32_t dims)
{
	return sizeof(float) + dims * sizeof(int16_t);
}

/* Writes the nearest vector that has a stored form. False if the vector should keep its floats: it is tiny, or
 * an outlier or a common offset leaves too few bits for the differences between its elements. */
[[nodiscard]] bool round_elements(const float *values, uint32_t dims, float *rounded) noexcept;

/* Writes the stored form. False if that would change the vector. */
[[nodiscard]] bool pack_rounded(const float *values, uint32_t dims, void *stored) noexcept;

/* Returns the error: the greatest Euclidean distance of any vector that is rounded to this one. */
float unpack_rounded(const void *stored, uint32_t dims, float *values) noexcept;

/* How far the true graph distance can lie from that of a rounded vector, in either direction. For kL2, kCosine
 * and kInnerProduct. `norm` is the vector's for kCosine, and the query's for kInnerProduct. */
float rounding_margin(Metric metric, float distance, float error, float norm) noexcept;

} /* namespace vecext::hnsw */
