/*
 * candidates.h: what the payload indexes of a table know about the rows of a filter.
 */
#pragma once

#include "payload/read/table.h"

namespace vecext::payload {

/* Every visible row that passes the filter is a candidate. */
struct Candidates : SignedSet {
	RowSet unsure;           /* candidates among these may fail the filter */
	bool all_unsure = false; /* any candidate may */
	RowSet unseen;           /* of `rows`, only these may be invisible */

	bool is_cut_short = false; /* a greater budget may give fewer candidates */
};

/* A caller that fetches its rows anyway need not learn from the index which are visible. */
enum class Visibility { kFromIndex, kUnknown };

/* A condition whose lookup would cost more than `budget` counts as one without an index.
 * The result lies in the current memory context. */
Candidates find_candidates(PayloadTable &table, const filter::Condition &condition, double budget,
						   Visibility visibility);

} /* namespace vecext::payload */
