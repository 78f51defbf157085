/*
 * index_costs.h: what an index tells the chooser of strategies (search/run/chooser.h) about one query.
 *
 * Costs are nanoseconds with all pages cached. Only their ratios matter. They leave out reading a row of the table and
 * testing the filter, which cost the same for every index.
 */
#pragma once

#include <cmath>

namespace vecext::candidates {

struct IndexCosts {
	/* A walk passes entries in the order of their distances, until `needed` of them have matched. */
	double start = 0;
	double entry = 0;        /* for each entry that it passes */
	double match = 0;        /* for each that matches */
	double needed = 1;       /* at least the rows sought */
	double reach = HUGE_VAL; /* the most entries that it can pass */
	double among = HUGE_VAL; /* of a whole walk among the matches, if the index has one */

	double distance = 0;     /* of a row at hand, with reading its value from TOAST */
	double bound = HUGE_VAL; /* of a lower bound of that distance, if the index has one without the row */

	/* The prices of the counters in SearchStats. */
	struct {
		double node, posting, list, code, fine_code, distance, rescored;
	} per = {};
};

/* IndexCosts::distance for a dense vector. */
inline double dense_distance_cost(double value_bytes, bool is_toasted)
{
	constexpr double kCall = 80, kByte = 0.4, kToast = 2500;
	return kCall + value_bytes * kByte + (is_toasted ? kToast : 0);
}

} /* namespace vecext::candidates */
