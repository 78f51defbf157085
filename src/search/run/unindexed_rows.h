/*
 * unindexed_rows.h: rows that the index leaves out: those
 * without a distance, and those so long that theirs may overflow. Whether they can be
 * among the rows wanted, so that only an exact strategy is right.
 */
#pragma once

#include "hnsw/search/sources.h"
#include "search/run/search_state.h"

namespace vecext::search {

/* How far the graph can answer a query. */
struct Coverage {
	float range;     /* graph distance; infinite: there is none */
	bool huge_rows;  /* the table may have rows that are too long for the index */
	bool nan_rows;   /* it may have rows of zero norm that pass the range */
	bool exact_only; /* only an exact strategy finds all rows */
	bool null_rows;  /* that is only because rows without a vector come first */
};

Coverage coverage_of(const ScanQuery &query, const hnsw::IndexSearch *index, const hnsw::IndexFacts &facts);

} /* namespace vecext::search */
