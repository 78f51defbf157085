/*
 * postings_scope.h: which rows of an inverted index can pass the conditions on the vector itself.
 *
 * These conditions are a bound on the distance and the operator &&. They end a search early.
 */
#pragma once

#include "inverted/search/sources.h"
#include "search/run/search_state.h"

namespace vecext::search {

struct PostingsScope {
	double max_distance;   /* no row beyond it passes; infinite without a bound */
	bool overlap_is_query; /* the operand of && has exactly the query's indices */
	/* Whether such distances are wanted before the stream comes to them. */
	bool needs_null_early, needs_nan_early;
};

PostingsScope scope_of(const ScanQuery &query, const inverted::CandidateStream &stream);

} /* namespace vecext::search */
