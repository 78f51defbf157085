/*
 * search_method.h: what the plan node needs from the search of one access method.
 *
 * The node (vector_scan.h) evaluates parameters, prepares the conditions and projects rows. A method
 * finds the rows. Both share FilteredSearch.
 */
#pragma once

#include "search/run/search_state.h"

namespace vecext::search {

struct SearchMethod;
struct PostingsSearch;
struct MaxSimState;

struct FilteredSearch {
	const SearchMethod *method;
	SearchPlan plan;
	FilteredCounters counters;
	PlanBitmap bitmap;
	MemoryContext query_context; /* of query and returned */
	ScanQuery query;
	ReturnedRows returned;

	/* Of kGraphMethod. */
	Choice choice;
	Batch batch;
	/* Of kPostingsMethod. */
	PostingsSearch *postings;
	/* Of kMaxSimMethod. */
	MaxSimState *max_sim;
};

struct SearchMethod {
	/* Called once each. The index stays open in between. */
	void (*begin)(FilteredSearch *search, Relation index);
	void (*end)(FilteredSearch *search);
	/* Called before the node resets query_context and sets the next query. */
	void (*forget_query)(FilteredSearch *search);
	/* Puts the next row into `slot` and into returned.current. False at the end. */
	bool (*next_row)(FilteredSearch *search, TupleTableSlot *slot);
	/* The operator's result for returned.current, to the last bit. False if only the operator can tell. */
	bool (*distance)(const FilteredSearch &search, double *distance);
	/* The lines of EXPLAIN ANALYZE. */
	void (*explain)(FilteredSearch *search, ExplainState *es);
};

extern const SearchMethod kGraphMethod;    /* hnsw: graph_method.cpp */
extern const SearchMethod kPostingsMethod; /* inverted, of sparse vectors or texts: postings_method.cpp */
extern const SearchMethod kMaxSimMethod;   /* inverted, of multivectors: max_sim_method.cpp */

} /* namespace vecext::search */
