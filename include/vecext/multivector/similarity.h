/*
 * similarity.h: the similarity of multivectors that scorers and MMR work with (vecext/ranking/).
 */
#pragma once

#include <cmath>
#include <cstdint>
#include <limits>

#include "vecext/metric.h"

namespace vecext::multivector {

/* The sum, over the rows of a query, of the similarity to the nearest stored row. `distance` is what
 * ExactQuery gave. Where overflows of both signs have made it NaN, the result is minus infinity. */
inline float similarity_of_rows(Metric metric, double distance, uint32_t query_rows) noexcept
{
	if (std::isnan(distance))
		return -std::numeric_limits<float>::infinity();
	if (metric == Metric::kCosine)
		return static_cast<float>(query_rows - distance);
	return static_cast<float>(metric == Metric::kL2 ? -distance * distance : -distance);
}

} /* namespace vecext::multivector */
