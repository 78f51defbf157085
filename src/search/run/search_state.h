/*
 * search_state.h: the parts of a filtered search, by how long they last.
 *
 *   SearchPlan, FilteredCounters   from the start of the plan node to its end
 *   PlanBitmap                     until a parameter of the filter changes
 *   ScanQuery, ReturnedRows        until the next rescan; so does Choice (strategy_choice.h)
 *   Batch                          until its rows are used up
 *
 * All are trivially destructible, so an error may jump over them.
 */
#pragma once

#include <limits>

#include "hnsw/search/index_search.h"
#include "pg/filter_rows.h"
#include "pg/heap_reader.h"
#include "search/run/strategy_choice.h"

extern "C" {
#include "access/tableam.h"
#include "common/pg_prng.h"
#include "nodes/execnodes.h"
}

namespace vecext::search {

/* Where rows without a distance stand, and what else of the plan a search must
 * know. */
struct SearchSpec {
	bool ordered;         /* else the order of the rows is nobody's concern */
	bool nulls_first;     /* rows without a vector, before all others */
	bool nan_first;       /* rows of zero norm, before those that have a distance */
	uint32 unindexed;     /* kUnindexed bits: rows that only an exact strategy finds, and that come first */
	bool ranged;          /* there is a range */
	bool strict;          /* its bound itself does not pass */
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
	double distance; /* of the graph, or of the operator (ScanQuery::by_operator) */
	hnsw::RowId row; /* the visible version itself, not its HOT chain */
	DistanceRank rank;
	bool is_from_table = false; /* its distance */
};

/* The order in which rows are returned, a total one. */
inline bool is_farther(const FilteredRow &a, const FilteredRow &b)
{
	if (a.rank != b.rank)
		return a.rank > b.rank;
	if (a.distance != b.distance)
		return a.distance > b.distance;
	return hnsw::row_key(a.row) > hnsw::row_key(b.row);
}

/* What the plan node reads and tests rows with. */
struct SearchPlan {
	hnsw::IndexSearch *index;          /* null over an inverted index */
	bool examples, by_cosine, guarded; /* see VectorScanPlan */
	bool returns_distance;
	Relation heap;
	double pages; /* of the table, as the planner saw it; at least 1 */
	Snapshot snapshot;
	pg::HeapReader *reader;
	TupleTableSlot *probe; /* a row whose filter is evaluated */
	ExprState *quals;      /* the conditions on rows; null: there are none */
	ExprState *filter;     /* those that not all rows of the index pass; null: there are none */
	ExprState *rest;       /* those that the bitmap leaves; null: none */
	ExprState *on_result;  /* a bound on MaxSim, which `filter` lacks; or null */
	ExprContext *filter_context;
	AttrNumber column;     /* of the table that is indexed; 0: an expression */
	ExprState *expression; /* the indexed expression, or null */
};

/* For EXPLAIN; sums over rescans. */
struct FilteredCounters {
	uint64 searches, batches;
	uint64 nodes_visited, distances, rows_checked, rows_rejected, pending_rows;
	uint64 codes;      /* estimates of distances by codes */
	uint64 rescored;   /* rows found by codes and then measured by their vectors */
	double members;    /* of the last bitmap; negative: none was made */
	uint64 strategies; /* bit 1 << Strategy: used */
	uint32 ways;       /* bit 1 << hnsw::GraphWay: a batch ended that way */
	uint32 ef;         /* of the last batch */
};

/* The rows that may pass, by other indexes. */
struct PlanBitmap {
	PlanState *source; /* null: there is none */
	ScanState *scan;
	Relation table;
	MemoryContext context;
	pg::FilterRows *members; /* null until a choice asks for them */
	pg::Listed listed;       /* whether payload indexes gave them without `source` */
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
	hnsw::ScanWants probing; /* what settings make any scan of the index look at */
	FmgrInfo *by_operator;   /* measures rows where their order must be exact; else null */
	bool begun;              /* that batch has been searched */
};

/* No row passes a comparison with NULL. */
inline bool passes_none(const ScanQuery &query)
{
	return (query.spec.ranged && (query.bound_is_null || query.is_null)) || (query.has_overlap && query.overlap.isnull);
}

struct ReturnedRows {
	ArenaVector<uint64> keys; /* addresses, sorted when a batch begins */
	uint32 before;            /* how many of them earlier batches returned */
	FilteredRow current;      /* given last */
	/* Nearer rows come too late for the order. */
	double last_distance = -std::numeric_limits<double>::infinity();
};

/* How far the graph can answer the query (unindexed_rows.h). */
struct Coverage {
	float range;      /* graph distance; infinite: there is none */
	uint32 odd_query; /* kUnindexed bit of a row like the query, 0: one that is indexed */
	bool huge_rows;   /* the table may have rows of kUnindexedHuge */
	bool nan_rows;    /* it may have rows of zero norm that pass the range */
	bool exact_only;  /* only an exact strategy finds all rows */
};

/* Nodes that match, where a walk among the matches begins (node_sample.h). */
struct NodeSample {
	pg_prng_state random;
	SampleCounts drawn;
	uint32 matching[kSampleMatches]; /* of those drawn */
	uint32 met[kSampleMatches];      /* by scans and walks */
	uint32 met_count;
};

/* Its memory lies in the index search's context. */
struct Batch {
	Coverage coverage;
	Situation situation;
	NodeSample sample;
	hnsw::GraphWay way; /* of the strategy that gave the rows */

	/* Of the strategy that runs, or ran last. */
	const pg::FilterRows *steering; /* asked before a row is read; or null */
	double expected_share;          /* of the nodes it meets that match */

	ArenaVector<FilteredRow> rows; /* in the end a min-heap by distance */
	uint32 left;                   /* rows that it may still return */
	bool complete;                 /* it holds every matching row */
	bool streams;                  /* rows come from the index's scan as it goes on */
	uint32 announced;              /* then: rows that will come and were announced */
	TableScanDesc table_scan;      /* if not null, rows come from it as it goes on */
};

/* Notes that a batch goes on by a strategy that reads pages. */
inline void leave_copy(Batch &batch)
{
	if (batch.way == hnsw::GraphWay::kCopy || batch.way == hnsw::GraphWay::kLeanCopy)
		batch.way = hnsw::GraphWay::kOtherSearch;
}

} /* namespace vecext::search */
