/*
 * regime.h: how a filtered search goes about it, and when it changes its mind.
 *
 *   graph         there is no filter
 *   lazy          walk the graph in order of distance, evaluate the filter on the
 *                 heap rows met: right where many rows match
 *   steered       the same, but ask a bitmap of matching rows first: where they are
 *                 few enough to make one, and too many for exact
 *   among         walk among the matches alone, starting from some of them: right
 *                 where they lie elsewhere than the query and are too many for exact
 *   exact         the distances of all rows in the bitmap: right where few match
 *   table         the same for all rows of the table: where few match and there is
 *                 no bitmap
 *
 * Costs are nanoseconds on a machine of 2024 with all pages cached; only their
 * ratios matter.
 */
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>

namespace vecext::search {

enum class Strategy { kGraph, kLazy, kSteered, kAmong, kExact, kTable };

inline bool is_exact(Strategy strategy)
{
	return strategy == Strategy::kExact || strategy == Strategy::kTable;
}

/* vecext.filter_strategy: a Strategy of a search with a filter, or kChooseStrategy.
 * A search without the bitmap that its strategy needs chooses, too. */
constexpr int kChooseStrategy = -1;

struct SearchCosts {
	double record;     /* reading one record of the graph */
	double visit;      /* a step of the walk: several records in a plain layout */
	double fetch;      /* a heap row and the filter on it */
	double page;       /* a heap page of a bitmap or a scan, among others */
	double row;        /* a row of such a page and the filter on it */
	double distance;   /* a vector of a row at hand, TOAST included */
	double bitmap_row; /* making and reading a bitmap, per row */
	double table_row;  /* of a sequential scan, with the filter */
	/* With a packed copy; else 0. */
	double copy_step = 0;   /* of a walk */
	double copy_row = 0;    /* bounding the distance of a member */
	double exact_pages = 0; /* of a bitmap that work_mem holds; the rows of a lossy one cannot be bounded */
};

/* `value_bytes` of a vector; `records_per_visit` is 1 in coded layouts; the filter costs as much
 * as `operators` simple ones. */
inline SearchCosts search_costs(double value_bytes, double records_per_visit, double operators)
{
	constexpr double kCodedRecord = 2600, kPlainRecord = 500, kToastFrom = 2000, kToast = 3000, kOperator = 5;
	const double filter = operators * kOperator, arithmetic = 50 + value_bytes * 0.1;
	/* A plain record is only scored; of a coded one the codes of all neighbours are scanned. */
	const double record = records_per_visit > 1 ? kPlainRecord + arithmetic : kCodedRecord;
	return {
		.record = record,
		.visit = record * records_per_visit,
		.fetch = 1500 + filter,
		.page = 350,
		.row = 200 + filter,
		.distance = arithmetic + (value_bytes > kToastFrom ? kToast : 0),
		.bitmap_row = 100,
		.table_row = 200 + filter,
	};
}

inline SearchCosts with_copy(SearchCosts costs, double dims, double exact_pages)
{
	costs.exact_pages = exact_pages;
	costs.copy_step = 500 + dims * 0.8;
	costs.copy_row = 80 + dims * 0.2;
	return costs;
}

/* What is known or estimated when a search begins or thinks again. */
struct Outlook {
	double rows;    /* of the table */
	double pages;   /* of the table */
	double nodes;   /* rows of the index: fewer where it is partial */
	double matches; /* that pass the filter */
	double members; /* of the bitmap; negative: there can be none */
	double wanted;  /* matching rows that the search looks for */
	double ef;      /* nodes that it looks at in any case */
	double reach;   /* nodes that it can come to before a range ends it */
};

/* Of the nodes that a walk can come to, those that match. */
inline double share_of_matches(const Outlook &outlook)
{
	return std::clamp(outlook.matches / std::max(outlook.reach, 1.0), 1e-9, 1.0);
}

/* Matching rows found for each one wanted, so that the nearest of them are right
 * with recall 0.95 and more. Estimates err by the same amount everywhere, while the
 * thinner matches are spread, the closer together are the distances of the last one
 * wanted and the last one found, as distances go in many dimensions. */
inline double found_per_sought(double share)
{
	constexpr double kLeast = 2, kMost = 6, kPerDecade = 2, kDenseShare = 0.1;
	return std::clamp(kLeast + kPerDecade * std::log10(kDenseShare / std::max(share, 1e-9)), kLeast, kMost);
}

/* Whether so many nodes match that a walk among them hardly needs others. */
inline bool matches_are_dense(double share)
{
	constexpr double kDense = 0.25;
	return share >= kDense;
}

/* Matching rows that a walk among them looks for: its ef. Far from the query rows
 * are nearly equally far, and the graph's edges lead elsewhere (measured: bench/run
 * filter-c128, "far from it"). One that takes few steps through others finds less
 * with the same. */
inline double effort_among(double wanted, double ef, double share)
{
	constexpr double kFarther = 3, kFartherDense = 4;
	return std::max(wanted, ef * (matches_are_dense(share) ? kFartherDense : kFarther));
}

/* Nodes that a walk in order of distance looks at until it has met `found` matches,
 * if those are spread evenly. */
inline double expected_visits(const Outlook &outlook, double found)
{
	return std::min(std::max(outlook.ef, found / share_of_matches(outlook)), std::max(outlook.reach, outlook.ef));
}

/* Up to which rank a scan begins in the copy. If the copy fails, a beam twice as wide takes over. */
constexpr double kMostReachInCopy = 20000;

inline bool walks_in_copy(const SearchCosts &costs, double wanted, double share)
{
	return costs.copy_step > 0 && wanted / share <= kMostReachInCopy;
}

/* Of a walk in the copy that reads so much of the rows it ranks. The copy's distances are nearly exact, so
 * it needs only the rows sought, not all that are wanted. */
inline double copy_walk_cost(const SearchCosts &costs, const Outlook &outlook, double fetched)
{
	constexpr double kLeastSteps = 50, kStepsPerRank = 2.5;
	const double share = share_of_matches(outlook);
	const double rank = std::min(outlook.wanted / found_per_sought(share) / share, outlook.reach);
	return (kLeastSteps + kStepsPerRank * rank) * costs.copy_step + rank * fetched * costs.fetch;
}

inline double lazy_cost(const SearchCosts &costs, const Outlook &outlook)
{
	if (walks_in_copy(costs, outlook.wanted, share_of_matches(outlook)))
		return copy_walk_cost(costs, outlook, 1);
	return expected_visits(outlook, outlook.wanted) * (costs.visit + costs.fetch);
}

/* Without the making of the bitmap. */
inline double steered_cost(const SearchCosts &costs, const Outlook &outlook)
{
	const double passing = std::clamp(outlook.members / std::max(outlook.nodes, 1.0), 0.0, 1.0);
	if (walks_in_copy(costs, outlook.wanted, share_of_matches(outlook)))
		return copy_walk_cost(costs, outlook, passing);
	return expected_visits(outlook, outlook.wanted) * (costs.visit + passing * costs.fetch);
}

/* Rows that an exact strategy measures: a bound needs the distance of those beyond it, too. */
inline double measured_rows(const Outlook &outlook)
{
	return std::max(outlook.matches, share_of_matches(outlook) * outlook.nodes);
}

/* Members are taken to be anywhere in the table. */
inline double exact_cost(const SearchCosts &costs, const Outlook &outlook)
{
	const double pages = outlook.pages * (1 - std::exp(-outlook.members / outlook.pages));
	if (pages < costs.exact_pages) {
		const double read = outlook.wanted * outlook.members / std::max(outlook.matches, 1.0);
		return outlook.members * costs.copy_row + std::min(read, outlook.members) * costs.fetch;
	}
	return pages * costs.page + outlook.members * costs.row +
		   std::min(outlook.members, measured_rows(outlook)) * costs.distance;
}
inline double bitmap_cost(const SearchCosts &costs, const Outlook &outlook)
{
	return outlook.members * costs.bitmap_row;
}
inline double table_cost(const SearchCosts &costs, const Outlook &outlook)
{
	return outlook.pages * costs.page + outlook.rows * costs.table_row + measured_rows(outlook) * costs.distance;
}

/* Of a walk among the matches, that asks a bitmap or evaluates the filter on rows.
 * It reads several other nodes for each match, measured. */
inline double cost_among(const SearchCosts &costs, const Outlook &outlook, double fetch)
{
	constexpr double kVisitsPerMatch = 8, kVisitsDense = 4;
	const double share = share_of_matches(outlook);
	const double visits = matches_are_dense(share) ? kVisitsDense : kVisitsPerMatch;
	return effort_among(outlook.wanted, outlook.ef, share) * visits * (costs.visit + fetch);
}

/* The choice with estimates alone. kExact and kSteered both mean: make the bitmap
 * and ask again. */
inline Strategy first_strategy(const SearchCosts &costs, const Outlook &outlook)
{
	const double lazy = lazy_cost(costs, outlook);
	if (outlook.members >= 0 &&
		bitmap_cost(costs, outlook) + std::min(exact_cost(costs, outlook), steered_cost(costs, outlook)) < lazy)
		return Strategy::kExact;
	return outlook.members < 0 && table_cost(costs, outlook) < lazy ? Strategy::kTable : Strategy::kLazy;
}

/* The choice once the bitmap is made and `members` is a true count. */
inline Strategy strategy_with_bitmap(const SearchCosts &costs, const Outlook &outlook)
{
	return exact_cost(costs, outlook) <= steered_cost(costs, outlook) ? Strategy::kExact : Strategy::kSteered;
}

/* Whether so few match where `expected` should that it is no chance: by chance alone that
 * happens to one search in 10,000. */
inline bool are_far_fewer(double matches, double expected)
{
	constexpr double kLeastExpected = 16, kUnlucky = 0.25;
	return expected >= kLeastExpected && matches < expected * kUnlucky;
}

/* The nanoseconds to spend on a bitmap of unknown size. Its cost rises with the matches and a walk's falls, so the
 * two meet at a multiple of the root of the rows. */
inline double bitmap_budget(double rows)
{
	constexpr double kPerRootOfRows = 1200;
	return kPerRootOfRows * std::sqrt(rows);
}

} /* namespace vecext::search */
