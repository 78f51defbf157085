/*
 * volatile_quals.cpp: see volatile_quals.h.
 */
#include <algorithm>

#include "search/run/volatile_quals.h"

extern "C" {
#include "executor/executor.h"
}

namespace vecext::search {

namespace {

/* Rows to be collected before one is returned. */
double rows_to_pass(const ScanQuery &query)
{
	const FilterEstimates &estimates = query.estimates;
	if (query.begun || !query.spec.ordered || query.spec.all_rows)
		return 1;
	return std::max(estimates.read > 0 ? std::min(estimates.limit, estimates.read) : estimates.limit, 1.0);
}

void collect_passing(VolatileQuals *state, FilteredSearch *search, TupleTableSlot *slot)
{
	const double wanted = rows_to_pass(search->query);
	while (state->passed.size() < wanted && next_filtered_row(*search, slot)) {
		search->table->context->ecxt_scantuple = slot;
		if (ExecQualAndReset(state->quals, search->table->context))
			state->passed.push_back(search->returned.current);
		else
			state->rejected++;
	}
	std::sort(state->passed.begin(), state->passed.end(), is_farther);
}

} /* namespace */

bool next_passed_row(VolatileQuals *state, FilteredSearch *search, TupleTableSlot *slot)
{
	if (search->race == nullptr)
		state->passed.init(pg::context_arena(search->query_context), 0);
	if (state->passed.empty())
		collect_passing(state, search, slot);
	if (state->passed.empty())
		return false;
	search->returned.current = state->passed.back();
	state->passed.pop_back();
	if (!search->table->reader.fetch_version(search->returned.current.tid, slot))
		elog(ERROR, "a visible row of \"%s\" could not be read again",
			 RelationGetRelationName(search->table->relation));
	return true;
}

} /* namespace vecext::search */
