/*
 * exact_search.h: the strategies that measure every row that passes the filter: those of
 * a bitmap (kExact) or of the table (kTable). They alone find rows that the index leaves
 * out, and those without a distance, which get a rank instead.
 *
 * Without ScanQuery::by_operator, call it with the index search's context current, after
 * prepare_distances(). An error may jump over a search: scans hold nothing but what belongs
 * to the resource owner.
 */
#pragma once

#include "search/run/search_state.h"

namespace vecext::search {

/* Whether rows can be read that a bitmap knows only the page of. Table access methods
 * need not have such scans. */
bool can_read_members(Relation heap, const pg::FilterRows &members);

/* The rows sought, raised to what work_mem has room for: the next batch reads everything anew. */
uint32 rows_to_keep(uint32 sought);

/* Reads the rows of `members`, or of the table if that is null. Leaves at least the `kept` nearest
 * that pass in `rows`, in no order. Returns whether these are all that pass. */
bool search_exactly(const SearchPlan &plan, const ScanQuery &query, const pg::FilterRows *members, uint32 kept,
					ArenaVector<FilteredRow> &rows, FilteredCounters &counters);

} /* namespace vecext::search */
