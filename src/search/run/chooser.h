/*
 * chooser.h: chooses the strategy of a search while it runs, for every kind of index.
 *
 * Two ways finish a search. A *walk* goes through the index in the order of distance and tests the filter. An *exact*
 * strategy measures all rows that match, which a bitmap lists or a scan of the table finds. Nobody knows beforehand how
 * far a walk must go, or how long the bitmap is. So the two race by counted work:
 *
 *   - The walk reports its work. Each time that has grown, the other side gets a turn with a part of that work.
 *   - A turn lists the bitmap within its budget. A finished bitmap steers the walk.
 *   - A turn also tests random rows. That prices the exact strategy without running it.
 *   - The walk is given up when its rest looks dearer than that price. It is allowed at least a quarter of the price,
 *     and at most one and a half times the price.
 *
 * Estimates only decide who starts, so a wrong one costs a small factor. This is the ski rental problem with a
 * prediction (Purohit, Svitkina and Kumar, NeurIPS 2018).
 *
 * Work is in the nanoseconds of candidates/index_costs.h. The chooser knows nothing of PostgreSQL, so it has unit
 * tests. An error may jump over it.
 */
#pragma once

#include <optional>

#include "candidates/index_costs.h"

namespace vecext::search {

enum class Strategy {
	kGraph,   /* a walk without a filter */
	kLazy,    /* a walk that tests each row it meets */
	kSteered, /* a walk that asks the bitmap first */
	kAmong,   /* a walk from match to match, for many matches that lie far from the query */
	kExact,   /* measures the rows of the bitmap */
	kTable,   /* measures the matching rows of the table */
};

inline bool is_exact(Strategy strategy)
{
	return strategy == Strategy::kExact || strategy == Strategy::kTable;
}

/* vecext.filter_strategy is a Strategy or this. A search that cannot take the given strategy chooses too. */
constexpr int kChooseStrategy = -1;

/* What the planner knew. The *filter* is all conditions but the bound and the @@ or && that the index answers. */
struct FilterEstimates {
	double limit;        /* rows wanted, 0 when unknown */
	double ahead;        /* of these, rows that are read beyond a LIMIT */
	double read;         /* rows that are likely to be read of those wanted, 0 when unknown */
	double rows;         /* of the table */
	double pages;        /* of the table, at least 1 */
	double nodes;        /* rows of the index: fewer where it is partial */
	double reach;        /* of these, the rows within the range; all without one */
	double matches;      /* rows that pass the filter */
	double members;      /* of the bitmap; negative without one */
	double operators;    /* what the filter costs for a row, in simple operators */
	double answered = 0; /* of these, the part that the bitmap's indexes answer */
	double listing = 1;  /* what a member costs to list, in rows of a B-tree */
};

struct TableCosts {
	static constexpr double kOperator = 10;
	static constexpr double kListedRow = 70;    /* that a B-tree gives to a bitmap */
	static constexpr double kLookup = 40;       /* in one */
	static constexpr double kRow = 120;         /* on a page at hand */
	static constexpr double kScannedPage = 800; /* beyond `page`, because a scan of the table prefetches no row */

	TableCosts() = default;
	/* `uncached` is the share of the table that shared buffers have no room for. */
	TableCosts(double operators, double uncached)
		: test(kOperator * operators), page(600 + 2000 * uncached), fetch(page + 3 * kRow + test)
	{
	}

	/* Of reading all rows, without testing them. */
	double scan(const FilterEstimates &table) const { return table.pages * (page + kScannedPage) + table.rows * kRow; }

	double test = 0;  /* the filter on one row */
	double page = 0;  /* in the order of the table */
	double fetch = 0; /* one row anywhere, with its test */
};

/* What holds until the search starts from the nearest row again. */
struct Situation {
	candidates::IndexCosts index;
	TableCosts table;
	double sought;    /* rows */
	bool filtered;    /* not all rows of the index pass */
	bool narrowed;    /* a bound, @@ or && rejects further rows, at the cost of a distance */
	bool exact_only;  /* a walk would miss rows that are wanted */
	bool walks_first; /* whatever the exact strategy costs */
	int forced;       /* a Strategy, or kChooseStrategy */
};

/* A finished bitmap. */
struct Listing {
	double members, pages;
	bool is_lossy;
	bool has_whole_filter;
	bool may_shrink = false;   /* with a greater budget, by an index that was left out */
	bool needs_recheck = true; /* of what its indexes have answered */
};

struct Sample {
	double drawn = 0, hits = 0;

	void add(bool is_hit)
	{
		drawn++;
		hits += is_hit;
	}
	/* How many of so many rows are hits. That is `expected`, unless the sample clearly contradicts it. */
	double correct(double expected, double rows) const;
};

/* The table's side of the race. An error may jump out of each call. */
class Probes {
public:
	/* Makes the bitmap, unless that costs more than the budget. One that cannot shrink is made only once. */
	virtual std::optional<Listing> list(double budget) = 0;
	/* Tests all conditions on a random row of the bitmap, or of the table while that is not made. It may find none. */
	virtual void draw(Sample &sample) = 0;

protected:
	~Probes() = default;
};

/* It serves one query. */
class Chooser {
public:
	Chooser() = default;
	Chooser(const FilterEstimates &estimates, Probes &probes)
		: known_(estimates), probes_(&probes), planned_reach_(estimates.reach)
	{
	}

	/* Chooses for a search from the nearest row. An exact strategy stays chosen. `work` counts since the query began. */
	void begin(const Situation &situation, double work);
	/* Gives the table its turn. `found` are the walk's matches, or infinite if it seeks no more. `progress` is its
	 * share of the way to a bound, or 0. False if the walk must stop for strategy(). */
	bool lets_walk(double work, double found, double progress = 0);
	/* The same for an exact strategy that reads its members in the order of their bounds. It reads most of them if few
	 * match. False if it must read them in the order of the table instead, which may be from a smaller bitmap. */
	bool lets_measure(double work);
	/* The keys of the filter have become known, so earlier failures to list say nothing. `members` is a share of the
	 * rows, and `listing` is as in FilterEstimates. */
	void learn_keys(const TableCosts &table, double members, double listing);
	/* Chooses an exact strategy, after a walk that could not find all rows. */
	void give_up();

	Strategy strategy() const { return strategy_; }
	const Situation &situation() const { return situation_; }
	bool is_forced() const;
	bool reads_in_order() const { return reads_in_order_; }
	/* The estimates with what the race has learned. */
	const FilterEstimates &known() const { return known_; }
	/* Of the index's rows, those that match. */
	double share() const;
	/* Of the exact strategy, without making its bitmap. */
	double measuring_cost() const;

private:
	bool has_bitmap() const { return known_.members >= 0; }
	/* A bitmap of most rows saves little, in a walk or beside a scan of the table. */
	bool is_selective() const { return 2 * known_.members < known_.rows; }
	double walk_cost(double share, double tested) const;
	double shortest_walk() const;
	double expected_walk(bool is_steered) const;
	double rest_to_matches() const;
	double rest_of_walk() const;
	double listed_row() const { return known_.listing * TableCosts::kListedRow; }
	double member_cost() const;
	double cost_in_order() const;
	double listing_cost() const;
	double listing_budget() const;
	double affordable() const;
	double work_at_stake() const;
	bool list(double budget);
	bool list_at_any_cost();
	bool try_listing();
	bool try_shrinking(double stake);
	void believe_sample();
	bool try_sampling();
	void take_turn();

	FilterEstimates known_ = {};
	Probes *probes_ = nullptr;
	double planned_reach_ = 0;
	Situation situation_ = {};
	Strategy strategy_ = Strategy::kGraph;

	double work_before_ = 0; /* when the walk began */
	double spent_ = 0, found_ = 0, progress_ = 0;
	double unsteered_ = 0; /* of spent_, what an earlier bitmap would have saved */
	double next_turn_ = 0; /* a value of spent_ */
	double work_before_measuring_ = -1;
	bool reads_in_order_ = false; /* see lets_measure() */

	std::optional<Listing> listing_;
	double failed_budget_ = 0; /* the greatest that the bitmap has exceeded */
	Sample sample_;
	int draws_ = 0;           /* for that sample */
	double within_bound_ = 0; /* matches, by the last sample that had some */
};

} /* namespace vecext::search */
