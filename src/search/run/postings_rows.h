/*
 * postings_rows.h: turns the candidates of an inverted index into visible rows that pass the filter,
 * in the order of their distances.
 */
#pragma once

#include "inverted/search/nearest_rows.h"
#include "pg/storage/toast.h"
#include "search/run/exact_batch.h"
#include "search/run/postings_scope.h"
#include "search/run/search_method.h"

namespace vecext::search {

constexpr uint32 kCandidatesTogether = 8;
static_assert(kCandidatesTogether <= pg::HeapReader::kPrefetchRows);

struct PostingsRows {
	Relation index;
	pg::ToastValues *toast;

	/* Of one query, in its context. */
	inverted::CandidateStream *stream; /* null until a row is asked for */
	PostingsScope scope;

	/* Of one strategy. */
	inverted::NearestRows nearest;
	uint32 group;      /* candidates that are read together, at most kCandidatesTogether */
	double give_up_at; /* a value of FilteredCounters::rows_rejected */
};

/* After the stream was started. */
RowStep next_posted_row(FilteredSearch *search, PostingsRows &rows, FilteredRow *row);

} /* namespace vecext::search */
