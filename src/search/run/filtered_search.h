/*
 * filtered_search.h: the search behind a vector scan (vector_scan.h): the nearest
 * rows that pass a filter, in order, however few they are.
 *
 * A search finds a batch of `wanted` matching rows and sorts them by their exact
 * distances. When the executor wants more, the next batch searches from the
 * beginning for four times as many and leaves out what was returned: a search
 * keeps nothing but its results between batches, and the sum of all is at most a
 * third more than the last one. No row of a batch is returned before all of it were
 * found, and found to be visible: one that came later could only be left out.
 *
 * Without a filter, and where the plan tells that fewer rows may be read than LIMIT
 * has (there is a condition and a lesser LIMIT above), hnsw.iterative_scan makes the
 * search one that goes on as rows are read, each batch beginning where the last one
 * stopped. Should it come to its end, batches as above
 * follow. With a filter only the first batch is made smaller.
 *
 * Where enough of the nearest rows are expected to pass, an index scan finds them,
 * with a beam (IndexSearch) and batches of its own; a walk that knows of the filter
 * (hnsw/filtered_search.h) takes over where they did not.
 *
 * Rows without a distance (NULL, zero norm under cosine) are not in the index. When
 * a walk runs out of rows an exact strategy takes over, which finds them. Where
 * they are to come first, or where the filter lets some of them pass that the index
 * knows nothing of, an exact strategy is taken from the start if the index says
 * that the table has such rows (IndexState::unindexed). So it is where the table
 * has rows so long that their distances may overflow, or the query is; but by
 * Euclidean and taxicab distance such rows are the farthest, and a walk that came
 * to enough nearer ones is right.
 *
 * A range is a bound on the distance that the filter has, too: a walk need not go
 * beyond it, and finds all rows there are when it comes to its end.
 *
 * Where all rows are asked for, an exact strategy finds them and the SQL operator measures
 * them, so that rows and order are those of a sort.
 *
 * The parts share the struct FilteredSearch, and each calls only those below it:
 *
 *   filtered_search.cpp   batches, and the order in which their rows are returned
 *   strategy_run.h        runs one strategy: an index scan, a walk or an exact search
 *   index_scan.h          rows of an index scan, the filter evaluated on each
 *   filtered_walk.h       the walk through the graph that knows of the filter
 *   exact_search.h        all rows of a bitmap or of the table
 *   strategy_choice.h     which strategy, with how much effort, and what comes after it
 *   unindexed_rows.h      whether rows matter that the index leaves out
 *   node_sample.h         nodes that match, met or drawn at random
 *   row_check.h           one row: visible, passing, how far
 */
#pragma once

#include "search/run/member_rows.h"
#include "search/run/regime.h"
#include "search/run/row_reader.h"

#include "hnsw/search/index_search.h"

#include "vecext/hnsw/filtered_search.h"

extern "C" {
#include "access/tableam.h"
#include "common/pg_prng.h"
#include "nodes/execnodes.h"
}

namespace vecext::pg {

/* What the planner knew. */
struct FilterEstimates {
	double limit;     /* rows wanted, 0 when unknown */
	double ahead;     /* of these, rows that are read beyond a LIMIT */
	double read;      /* rows that are likely to be read of those wanted, 0 when unknown */
	double rows;      /* of the table */
	double nodes;     /* rows of the index: fewer where it is partial */
	double reach;     /* of these, the rows within the range; all without one */
	double matches;   /* rows that pass the filter */
	double members;   /* of the bitmap; negative without one */
	double operators; /* what the filter costs for a row, in simple operators */
};

/* Where rows without a distance stand, and what else of the plan a search must
 * know. */
struct SearchSpec {
	bool ordered;         /* else the order of the rows is nobody's concern */
	bool nulls_first;     /* rows without a vector, before all others */
	bool nan_first;       /* rows of zero norm, before those that have a distance */
	uint32 unindexed;     /* kUnindexed bits: rows that only an exact strategy finds, and that come first */
	bool ranged;          /* there is a range */
	double scale, offset; /* of the form that it bounds (distance_forms.h) */
	bool all_rows;        /* no LIMIT ends the reading */
	bool may_miss;        /* then: whether a range may be walked all the same (missed_rows.h) */
	bool sorted_above;    /* a row that is found late may come out of order (late_rows.h) */
	Oid function;         /* of the distance operator */
};

/* Order of rows by whether they have a distance, before that by distance. */
enum class DistanceRank : int8 {
	kNullFirst = -2,
	kNotANumberFirst = -1,
	kNumber = 0,
	kNotANumber = 1,
	kNull = 2,
};

struct FilteredRow {
	double distance; /* of the graph, or of the operator (FilteredSearch::by_operator) */
	RowId row;       /* the visible version itself, not its HOT chain */
	DistanceRank rank;
};

/* The order in which rows are returned, a total one. */
inline bool is_farther(const FilteredRow &a, const FilteredRow &b)
{
	if (a.rank != b.rank)
		return a.rank > b.rank;
	if (a.distance != b.distance)
		return a.distance > b.distance;
	return row_key(a.row) > row_key(b.row);
}

/* For EXPLAIN; sums over rescans. */
struct FilteredCounters {
	uint64 searches, batches;
	uint64 nodes_visited, distances, rows_checked, rows_rejected, pending_rows;
	uint64 codes;      /* estimates of distances by codes */
	uint64 rescored;   /* rows found by codes and then measured by their vectors */
	double members;    /* of the last bitmap; negative: none was made */
	uint64 strategies; /* bit 1 << Strategy: used */
	Strategy last;
	uint32 ef; /* of the last batch */
};

/* Nodes drawn at random: how many match, and where a walk among the matches begins. */
struct NodeSample {
	pg_prng_state random;
	uint32 nodes, matches;
	uint32 matching[8];
};

struct FilteredSearch {
	IndexSearch *index;
	Relation heap;
	Snapshot snapshot;
	RowReader *reader;
	TupleTableSlot *probe; /* a row whose filter is evaluated */
	ExprState *quals;      /* the conditions on rows; null: there are none */
	ExprState *filter;     /* those that not all rows of the index pass; null: there are none */
	ExprState *rest;       /* those that the bitmap leaves; null: none */
	ExprContext *filter_context;
	AttrNumber column;        /* of the table that is indexed; 0: an expression */
	ExprState *expression;    /* the indexed expression, or null */
	PlanState *bitmap_source; /* null: there is none */
	FilterEstimates estimates;
	SearchSpec spec;
	ScanWants probing; /* what settings make any scan of the index look at */
	SearchCosts costs;
	double heap_pages; /* of the table */

	MemoryContext member_context; /* the bitmap: while its parameters stay the same */
	MemberRows *members;
	MemoryContext kept_context; /* of one (re)scan: query and rows returned */
	Datum query;
	bool query_is_null;
	double bound; /* of the range, in the unit of its form */
	bool bound_is_null;
	ArenaVector<uint64> returned; /* addresses, sorted when a batch begins */
	uint32 returned_before;       /* by earlier batches */
	double last_distance;         /* nearer rows come too late for the order */
	FilteredRow current;          /* given last */
	FmgrInfo *by_operator;        /* measures rows where their order must be exact; else null */

	/* One batch. Rows are a min-heap by distance. */
	bool begun, complete; /* complete: the batch holds every matching row */
	bool streams;         /* rows come from the index's scan as it goes on */
	uint32 announced;     /* then: rows that will come and were announced */
	uint32 sought;        /* rows that the batch is to return */
	uint32 wanted;        /* matching rows to be found, so that the first `sought` are right */
	uint32 ef;
	uint32 left; /* rows that the batch may still return */
	Strategy strategy;
	bool steer;            /* ask the bitmap first */
	float range;           /* graph distance; infinite: there is none */
	float estimated_range; /* the same for estimates by nodes' codes, which err */
	uint32 odd_query;      /* kUnindexed bit of a row like the query, 0: one that is indexed */
	bool huge_rows;        /* the table may have rows of kUnindexedHuge */
	bool nan_rows;         /* it may have rows of zero norm that pass the range */
	bool inexact;          /* only an exact strategy finds all rows */
	ArenaVector<FilteredRow> rows;
	hnsw::FilteredLayerSearch layer;
	double spent_limit;      /* of this walk, in the unit of costs */
	double expected_share;   /* of the nodes it meets that match */
	double near_share;       /* the same as a walk that was given up found it; 0: there was none */
	uint32 retries;          /* of walks in this batch */
	uint64 met;              /* nodes, by the last scan or walk */
	uint64 checked;          /* heap rows in this walk */
	bool walk_ended;         /* by itself */
	uint32 matched_nodes[8]; /* some of those that walks of this batch met */
	uint32 matched_node_count;
	NodeSample sample; /* of this batch */
	FilteredCounters counters;
};

/* Starts anew with another query, which lies in kept_context after
 * forget_query(). */
void forget_query(FilteredSearch *search);
void restart_search(FilteredSearch *search, Datum query, bool is_null);

/* The bound of this (re)scan's range. */
void set_bound(FilteredSearch *search, double bound, bool is_null);

/* Forgets the bitmap because the filter's parameters changed. */
void forget_members(FilteredSearch *search);

/* Puts the next row into `slot`; false at the end. */
bool next_filtered_row(FilteredSearch *search, TupleTableSlot *slot);

/* Says that the current row has left the node: no nearer one may follow it. */
void hold_order(FilteredSearch *search);

/* Adds to the counters what a search that goes on has done by now. */
void count_stream(FilteredSearch *search);

/* The distance of the row that was returned last, as the operator has it to the last
 * bit; false where only the operator can tell. */
bool distance_of_returned(const FilteredSearch *search, double *distance);

/* Name of a strategy in EXPLAIN. */
const char *strategy_name(Strategy strategy);

} /* namespace vecext::pg */
