/*
 * volatile_quals.cpp: see volatile_quals.h.
 */
#include <algorithm>

#include "search/run/volatile_quals.h"

extern "C" {
#include "executor/executor.h"
}

namespace vecext::pg {

namespace {

/* Rows to be collected before one is returned. */
double rows_to_pass(const FilteredSearch *search)
{
	const FilterEstimates &estimates = search->estimates;
	if (search->begun || !search->spec.ordered || search->spec.all_rows)
		return 1;
	return std::max(estimates.read > 0 ? std::min(estimates.limit, estimates.read) : estimates.limit, 1.0);
}

void collect_passing(VolatileQuals *state, FilteredSearch *search, TupleTableSlot *slot)
{
	const double wanted = rows_to_pass(search);
	while (state->passed.size() < wanted && next_filtered_row(search, slot)) {
		search->filter_context->ecxt_scantuple = slot;
		if (ExecQualAndReset(state->quals, search->filter_context))
			state->passed.push_back(search->current);
		else
			state->rejected++;
	}
	std::sort(state->passed.begin(), state->passed.end(), is_farther);
}

} /* namespace */

bool next_passed_row(VolatileQuals *state, FilteredSearch *search, TupleTableSlot *slot)
{
	if (!search->begun)
		state->passed.init(context_arena(search->kept_context), 0);
	if (state->passed.empty())
		collect_passing(state, search, slot);
	if (state->passed.empty())
		return false;
	search->current = state->passed.back();
	state->passed.pop_back();
	if (!read_version(search->reader, search->current.row, search->snapshot, slot))
		elog(ERROR, "a visible row of \"%s\" could not be read again", RelationGetRelationName(search->heap));
	return true;
}

} /* namespace vecext::pg */
