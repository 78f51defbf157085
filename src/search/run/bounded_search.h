/*
 * bounded_search.h: the exact strategy over a bitmap, with the packed copy.
 *
 * The copy gives a lower bound of each member's distance without touching the table. Members are read
 * in the order of their bounds until no other can be among the nearest, so the result stays exact.
 * Members that the copy does not know, such as pending rows and NULLs, are always read.
 *
 * Call it with the index search's context current.
 */
#pragma once

#include "search/run/search_state.h"

namespace vecext::search {

/* Leaves the `sought` nearest members that pass in batch.rows, in no order, and sets batch.complete.
 * False, with nothing done, where search_exactly() must read all members instead. */
bool search_by_bounds(const SearchPlan &plan, const ScanQuery &query, const hnsw::MetaPage &meta,
					  const MemberRows &members, uint32 sought, Batch &batch, FilteredCounters &counters);

} /* namespace vecext::search */
