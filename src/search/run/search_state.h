/*
 * search_state.h: the parts of a filtered search (filtered_search.h).
 *
 * All are trivially destructible, so an error may jump over them.
 */
#pragma once

#include <cmath>
#include <limits>

#include "candidates/rescorer.h"
#include "search/run/chooser.h"
#include "search/run/filtered_table.h"
#include "search/run/list_filter.h"

namespace vecext::search {

/* Rows that a batch seeks at most. */
constexpr uint32 kMaxSought = 1U << 28;

/* Where rows without a distance stand, and what else of the plan a search must
 * know. */
struct SearchSpec {
	bool ordered;         /* else the order of the rows is nobody's concern */
	bool nulls_first;     /* rows without a vector, before all others */
	bool nan_first;       /* rows of zero norm, before those that have a distance */
	uint32 unindexed;     /* kinds of rows that only an exact strategy finds, and that come first */
	bool ranged;          /* there is a range */
	bool strict;          /* its bound itself does not pass */
	double scale, offset; /* of the form that it bounds (distance_forms.h) */
	bool all_rows;        /* no LIMIT ends the reading */
	bool may_miss;        /* then: whether a range may be walked all the same (missed_rows.h) */
	bool exact;           /* only the first rows are read, but they must be those of a sort */
	bool sorted_above;    /* a row that is found late may come out of order (late_rows.h) */
	bool knows_values;    /* the planner had those of the filter, and no parameters */
	bool has_floor;       /* the filter tests a distance, as that of a keyset does */
	Oid function;         /* of the distance operator */
};

/* Whether the statement asks for all rows, of which none may be missing. */
inline bool needs_every_row(const SearchSpec &spec)
{
	return spec.all_rows && !(spec.ranged && spec.may_miss);
}

using candidates::DistanceRank;

struct FilteredRow {
	double distance; /* as in candidates::Distance: the source's, or the operator's (ScanQuery::by_operator) */
	ItemPointerData tid;
	DistanceRank rank;
	bool is_from_table : 1; /* its distance */
	bool is_version : 1;    /* tid is the visible version itself, not the head of its HOT chain */
};

/* The order in which rows are returned, a total one. */
inline bool is_farther(const FilteredRow &a, const FilteredRow &b)
{
	if (a.distance != b.distance)
		return a.distance > b.distance;
	return a.rank != b.rank ? a.rank > b.rank : pg::row_at(a.tid) > pg::row_at(b.tid);
}

/* Another plan for the statement, which runs in turns with a search (range_switch.h). */
class RivalPlan {
public:
	/* Says that the search has spent as much again as testing so many rows of the table costs. It may run any code. */
	virtual void take_turn(double rows) = 0;

	bool has_won = false;         /* nobody needs the rows of the search any more */
	bool has_dear_filter = false; /* such as a procedural function, whose time nobody knows */

protected:
	~RivalPlan() = default;
};

struct SearchPlan {
	Relation index;
	bool examples, by_cosine, guarded; /* see VectorScanPlan */
	bool returns_distance;
	ExprState *quals;     /* the conditions on rows; null: there are none */
	ExprState *filter;    /* those that not all rows of the index pass; null: there are none */
	ExprState *rest;      /* those that the bitmap leaves; null: none */
	ExprState *on_result; /* a bound on the distance, which `filter` lacks; or null */
	RivalPlan *rival;     /* or null */

	bool is_called_off() const { return rival != nullptr && rival->has_won; }
};

/* The rows that may pass, by other indexes. */
struct PlanBitmap {
	List *plans; /* the PlanStates that can make it for this query, the likely cheapest first */
	const ListFilter *lists;
	ScanState *scan;
	MemoryContext context;

	pg::FilterRows *members; /* null until the chooser has got them */
	PlanState *source;       /* of the members */
	pg::Listed listed;       /* whether payload indexes gave them without running `source` */
	double pages;            /* that have members */
	double budget;           /* that they were listed with; infinite if a greater one would give the same */
	bool has_whole_filter;
	double last_count; /* for EXPLAIN; negative: none was made */
};

/* What one (re)scan asks for. */
struct ScanQuery {
	Datum value;
	bool is_null;
	double bound; /* of the range, in the unit of its form */
	bool bound_is_null;
	bool has_overlap; /* the filter has column && overlap */
	NullableDatum overlap;
	SearchSpec spec;
	FilterEstimates estimates;

	/* Set by the first batch. */
	bool drops_late_rows;  /* those that are found after a farther one was returned */
	FmgrInfo *by_operator; /* measures rows where their order must be exact; else null */
	bool begun;            /* that batch has been searched; a scan for NULL rows is none */
};

/* No row passes a comparison with NULL. */
inline bool passes_none(const ScanQuery &query)
{
	return (query.spec.ranged && (query.bound_is_null || query.is_null)) || (query.has_overlap && query.overlap.isnull);
}

/* No row beyond this distance passes the range. It is infinite without one. The form is at most one operation, so the
 * margin covers its rounding. */
inline double max_distance_of(const ScanQuery &query)
{
	const SearchSpec &spec = query.spec;
	if (!spec.ranged)
		return candidates::kInfinity;
	const double magnitude = std::abs(query.bound) + std::abs(spec.offset) + std::numeric_limits<double>::min();
	const double limit = (query.bound - spec.offset) / spec.scale + 1e-14 * magnitude / std::abs(spec.scale);
	return std::isfinite(limit) ? limit : candidates::kInfinity;
}

struct ReturnedRows {
	ArenaVector<uint64> keys; /* addresses, sorted when a strategy begins */
	uint32 before;            /* how many of them earlier strategies returned */
	FilteredRow current;      /* given last */
	/* Nearer rows come too late for the order. */
	double last_distance = -std::numeric_limits<double>::infinity();
};

struct Batch {
	ArenaVector<FilteredRow> rows; /* once it is filled, a min-heap */
	bool complete;                 /* no batch follows */
	TableScanDesc table_scan;      /* if not null, rows come from it as it goes on */
};

/* What an index can do for a search from the nearest row. */
struct WalkOffer {
	candidates::IndexCosts costs;
	double sought;                /* rows */
	bool misses_rows;             /* that are wanted, so only an exact strategy is right */
	bool is_never_dearer = false; /* than the table, without a filter */
	bool needs_null_rows = false; /* a scan of the table must give them before a walk */
};

/* What differs between the kinds of index. Each batch starts in the query's memory context, and a method may switch to
 * another. */
class SearchMethod {
public:
	/* Begins a search from the nearest row. One of the next two follows, with FilteredSearch::strategy set. */
	virtual WalkOffer prepare() = 0;
	/* Opens a source, and may add its first rows to the batch. Another strategy follows Stop::kOverBudget and
	 * Stop::kIncomplete. */
	virtual candidates::Stop walk() = 0;
	/* Fills the batch by an exact strategy. */
	virtual void measure() = 0;
	/* Fills the next batch from the same source. False if a new search must do that. */
	virtual bool resume() = 0;
	virtual void finish_batch() {}
	/* How many lookups of a key a search is worth, if all rows pass. That decides how long a list is fetched beforehand (key_list.h). */
	virtual double worth_in_lookups(const FilterEstimates &estimates) const { return estimates.limit; }

	/* The operator's result for a row of the batch, to the last bit. False if only the operator can tell. */
	virtual bool operator_result(const FilteredRow &row, double *distance) const
	{
		*distance = row.distance;
		return row.rank == DistanceRank::kNumber;
	}
	/* Its lines of EXPLAIN ANALYZE. */
	virtual void explain(ExplainState *es) const = 0;
	virtual void end() {}

protected:
	~SearchMethod() = default;
};

class Race;

struct FilteredSearch {
	/* Until the plan node ends. */
	SearchPlan plan;
	FilteredTable *table;
	SearchMethod *method;
	candidates::SearchStats stats;
	uint32 strategies; /* bit 1 << Strategy: used */

	/* Until a parameter of the filter changes. */
	PlanBitmap bitmap;

	/* Until the next rescan. */
	MemoryContext query_context;
	ScanQuery query;
	ReturnedRows returned;
	Batch batch;
	Race *race;         /* null before the first batch */
	List *listed_scans; /* how far make_bitmap() has read B-trees */

	/* Until another strategy or source takes over. */
	Strategy strategy;
	bool walks_exactly; /* by certain bounds of all rows, which EXPLAIN calls "exact over table" */
	candidates::Rescorer rescorer;
	uint64 found, rejected;                                     /* rows of the source, by the filter */
	candidates::Candidate group[pg::HeapReader::kPrefetchRows]; /* that are being tested */
};

} /* namespace vecext::search */
