/*
 * graph_state.h: what a search of an hnsw index keeps beside FilteredSearch. An error may jump over it.
 */
#pragma once

#include "hnsw/search/sources.h"
#include "search/run/search_state.h"

namespace vecext::search {

/* How far the graph can answer the query (unindexed_rows.h). */
struct Coverage {
	float range;     /* graph distance; infinite: there is none */
	bool huge_rows;  /* the table may have rows that are too long for the index */
	bool nan_rows;   /* it may have rows of zero norm that pass the range */
	bool exact_only; /* only an exact strategy finds all rows */
};

/* How the source of the last batch gives more rows. */
enum class Resumption : uint8 {
	kNone,     /* there is no source, or a new search must follow it */
	kDrain,    /* it has found all that it can */
	kWalkOn,   /* it walks on, while that is cheaper than reading all rows */
	kRowByRow, /* as hnsw.iterative_scan says */
};

struct GraphState {
	hnsw::IndexSearch *index;
	uint32 ef; /* of the last search, for EXPLAIN */

	/* Of one query. */
	Choice choice;

	/* Of one search from the nearest row. */
	hnsw::IndexFacts facts;
	uint32 aimed_rank;        /* the rows sought; 0: all within a range */
	hnsw::ScanWants settings; /* what they and the target of recall make a scan look at */
	Coverage coverage;
	Situation situation;
	SampleCounts drawn;

	/* Of its strategy. */
	double expected_share; /* of the nodes it meets that match */
	Resumption resumption;
};

} /* namespace vecext::search */
