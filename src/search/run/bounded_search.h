/*
 * bounded_search.h: the exact strategies, with distances from the index.
 *
 * The copy gives a lower bound of each member's distance without touching the table. Members are read
 * in the order of their bounds until no other can be among the nearest, so the result stays exact.
 * A lean copy only names the members' nodes, whose codes give likely bounds. So do the hints of
 * hnsw/search/row_nodes.h where there is no copy.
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
					  const pg::FilterRows &members, uint32 sought, Batch &batch, FilteredCounters &counters);

/* The same for all rows of the table, where a setting asks for an exact search. Without a copy, it reads
 * the index's pages if that is faster than reading the table. */
bool search_whole_index(const SearchPlan &plan, const ScanQuery &query, const hnsw::MetaPage &meta, uint32 sought,
						Batch &batch, FilteredCounters &counters);

} /* namespace vecext::search */
