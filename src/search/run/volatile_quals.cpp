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
	while (state->passed.size() < wanted && search->method->next_row(search, slot)) {
		search->plan.filter_context->ecxt_scantuple = slot;
		if (ExecQualAndReset(state->quals, search->plan.filter_context))
			state->passed.push_back(search->returned.current);
		else
			state->rejected++;
	}
	std::sort(state->passed.begin(), state->passed.end(), is_farther);
}

} /* namespace */

bool next_passed_row(VolatileQuals *state, FilteredSearch *search, TupleTableSlot *slot)
{
	if (!search->query.begun)
		state->passed.init(pg::context_arena(search->query_context), 0);
	if (state->passed.empty())
		collect_passing(state, search, slot);
	if (state->passed.empty())
		return false;
	search->returned.current = state->passed.back();
	state->passed.pop_back();
	if (!search->plan.reader->fetch_version(hnsw::tid_of(search->returned.current.row), slot))
		elog(ERROR, "a visible row of \"%s\" could not be read again", RelationGetRelationName(search->plan.heap));
	return true;
}

} /* namespace vecext::search */
