/*
 * postings_choice.h: what each strategy costs over an inverted index, in nanoseconds.
 * The constants are rounded from a profile of 1,000,000 rows of bench/sparse.
 *
 * All strategies return the same rows, so a wrong estimate only costs time. A search gives a
 * strategy up once its rejected rows have cost as much as the next one would. It only moves on, in
 * the order kLazy, kSteered, kExact, kTable.
 */
#pragma once

#include <algorithm>
#include <cmath>
#include <limits>

#include "search/run/regime.h"

namespace vecext::search {

struct PostingsOutlook {
	double rows, pages; /* of the table */
	double uncached;    /* share of these pages that shared buffers have no room for */
	double postings;    /* of the query's terms */
	double entries;     /* rows of the index, at least 1 */
	double reach;       /* of these, the most that can become candidates */
	double wanted;      /* rows to be returned */
	double matches;     /* rows that pass the filter, at least 1 */
	double members;     /* rows of the bitmap; negative: there is none */
	bool bitmap_made;
	double operators; /* what the filter costs for a row */
	double distance;  /* measuring a row */

	/* Candidates up to the last row wanted. */
	double candidates() const { return std::min(wanted * std::max(entries / matches, 1.0), reach); }
	double member_share() const { return std::clamp(members, 1.0, entries) / entries; }
	/* Reading a row at random and testing it. */
	double fetch_cost() const { return 500 + 2500 * uncached + 5 * operators; }
};

/* Making a bitmap, for each of its rows. */
constexpr double kBitmapRow = 200;

inline bool needs_bitmap(Strategy strategy)
{
	return strategy == Strategy::kSteered || strategy == Strategy::kExact;
}

inline double postings_cost(const PostingsOutlook &outlook, Strategy strategy)
{
	constexpr double kPosting = 1.3, kCandidate = 400, kTableRow = 60;
	if (needs_bitmap(strategy) && outlook.members < 0)
		return std::numeric_limits<double>::infinity();
	const double bitmap = outlook.bitmap_made ? 0 : outlook.members * kBitmapRow;
	const double pass = outlook.postings * kPosting + outlook.candidates() * kCandidate +
						std::min(outlook.wanted, outlook.matches) * outlook.distance;
	switch (strategy) {
	case Strategy::kSteered:
		return bitmap + pass + outlook.candidates() * outlook.member_share() * outlook.fetch_cost();
	case Strategy::kExact:
		return bitmap + outlook.members * outlook.fetch_cost() + outlook.matches * outlook.distance;
	case Strategy::kTable:
		return outlook.pages * outlook.fetch_cost() + outlook.rows * (kTableRow + 5 * outlook.operators) +
			   outlook.matches * outlook.distance;
	default:
		return pass + outlook.candidates() * outlook.fetch_cost();
	}
}

/* The cheapest of the strategies that come after `last`. */
inline Strategy cheapest_after(const PostingsOutlook &outlook, Strategy last)
{
	Strategy best = Strategy::kTable;
	for (const Strategy strategy : {Strategy::kExact, Strategy::kSteered, Strategy::kLazy})
		if (strategy > last && postings_cost(outlook, strategy) <= postings_cost(outlook, best))
			best = strategy;
	return best;
}

/* How many rows a strategy may reject before it is given up. Chance alone should not get there. */
inline double tolerated_rejections(const PostingsOutlook &outlook, Strategy strategy)
{
	const double expected = outlook.candidates() * (strategy == Strategy::kSteered ? outlook.member_share() : 1);
	const Strategy next = cheapest_after(outlook, strategy);
	const double break_even = postings_cost(outlook, next) / outlook.fetch_cost();
	if (!needs_bitmap(next) || outlook.bitmap_made)
		return expected + break_even;
	/* A generic plan only guesses the bitmap's size. After r rejections it probably has fewer
	 * than entries * wanted / r rows. */
	const double if_small = std::sqrt(outlook.entries * outlook.wanted * kBitmapRow / outlook.fetch_cost());
	return expected + std::min(break_even, 2 * expected + if_small);
}

} /* namespace vecext::search */
