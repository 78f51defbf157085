/*
 * volatile_quals.h: conditions that may have side effects, such as pg_try_advisory_lock(id).
 *
 * A search tests a row several times, and many rows that it does not return. So it does not
 * see these conditions. They are tested once on each row that it gives, until as many rows
 * have passed as LIMIT asks for. Those rows are then sorted and returned, so a row that the
 * search finds late is not lost.
 */
#pragma once

#include "search/run/filtered_search.h"

namespace vecext::search {

struct VolatileQuals {
	ExprState *quals;                /* null: there are none */
	uint64 rejected;                 /* rows, over all rescans */
	ArenaVector<FilteredRow> passed; /* not returned yet, the nearest last; in the search's query_context */
};

/* As SearchMethod::next_row, for rows that pass these quals too. */
bool next_passed_row(VolatileQuals *state, FilteredSearch *search, TupleTableSlot *slot);

} /* namespace vecext::search */
