/*
 * distance.h: the result of a distance operator, and the order in which PostgreSQL sorts it.
 */
#pragma once

#include <cmath>
#include <limits>

namespace vecext::inverted {

struct Distance {
	double value;
	bool is_null = false;
};

constexpr double kInfinity = std::numeric_limits<double>::infinity();
constexpr Distance kLeastDistance = {-kInfinity}, kNullDistance = {0, true};

/* Numbers come first, then NaN, then NULL. */
inline bool operator<(Distance a, Distance b)
{
	if (a.is_null || b.is_null)
		return !a.is_null;
	return a.value < b.value || (std::isnan(b.value) && !std::isnan(a.value));
}

} /* namespace vecext::inverted */
