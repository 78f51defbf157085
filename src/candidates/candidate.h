/*
 * candidate.h: a row that an index proposes, and what is known of its distance so far.
 */
#pragma once

#include <cmath>
#include <limits>

#include "pg/compat.h"

namespace vecext::candidates {

constexpr double kInfinity = std::numeric_limits<double>::infinity();

/* Where a row sorts that has no distance. */
enum class DistanceRank : int8 {
	kNullFirst = -2,
	kNotANumberFirst = -1,
	kNumber = 0,
	kNotANumber = 1,
	kNull = 2,
};

/* A place in the order of a search. Its unit is the source's. */
struct Distance {
	double value; /* never NaN: NULL and NaN have the infinity of their end */
	DistanceRank rank = DistanceRank::kNumber;

	bool operator<(const Distance &other) const
	{
		return value < other.value || (value == other.value && rank < other.rank);
	}
};

constexpr Distance kLastDistance = {kInfinity, DistanceRank::kNull};

struct NullOrder {
	bool nulls_first, nan_first;

	Distance of_null() const { return nulls_first ? Distance{-kInfinity, DistanceRank::kNullFirst} : kLastDistance; }
	Distance of(double value) const
	{
		if (!std::isnan(value))
			return {value};
		return nan_first ? Distance{-kInfinity, DistanceRank::kNotANumberFirst}
						 : Distance{kInfinity, DistanceRank::kNotANumber};
	}
};

/* Bits for the kinds of rows that an index may leave out. The distances of huge rows may overflow. */
constexpr uint32 kNullRows = 1, kNanRows = 2, kHugeRows = 4;

enum class Precision : uint8 {
	kBound, /* the distance is at least `lower`, and is estimated at lower + error */
	kIndex, /* it lies between lower and lower + error */
	kTable, /* it is `lower`, by the row's own value */
};

struct Candidate {
	double lower = -kInfinity;
	float error = 0;
	uint32 entry = 0;         /* by which the source finds the row again */
	ItemPointerData tid = {}; /* the head of a HOT chain */
	DistanceRank rank = DistanceRank::kNumber;
	Precision precision : 2 = Precision::kBound;
	bool has_passed : 1 = false; /* the source has found it visible, and has tested the filter */

	Distance lower_bound() const { return {lower, rank}; }
	Distance upper_bound() const { return {error > 0 ? lower + error : lower, rank}; } /* keeps -0 */

	void set_exact(Distance distance)
	{
		lower = distance.value;
		error = 0;
		rank = distance.rank;
		precision = Precision::kTable;
	}
};
static_assert(sizeof(Candidate) == 24, "heaps move many of them");

} /* namespace vecext::candidates */
