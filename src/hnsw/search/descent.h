/*
 * descent.h: the way from the entry point down to level 0.
 */
#pragma once

#include "hnsw/search/prepared_query.h"

namespace vecext::hnsw {

/* Descends from the entry point `top` (as last read) to level 0 and calls
 * try_entries with the records to search from; not at all when the graph is empty.
 * There is one, or with examples one for each that attracts, at most. Where VACUUM
 * or its replay freed a record between two steps down, or try_entries returns false
 * because that happened to all of its records, starts again from the top. */
using TryEntries = bool (*)(void *state, const uint32 *entries, uint32 count);
void search_from_top(IndexReader &reader, const PreparedQuery &query, LayerSearch &layer, uint32 top,
					 TryEntries try_entries, void *state);

/* Records of level 0 to search from, in no order. */
struct WideEntries {
	static constexpr uint32 kMost = 32;

	uint32 count = 0;
	uint32 ids[kMost];
	float distances[kMost];
};

/* Takes many nodes from each level to the next, so it ends in all regions that are about equally near. It finds nothing
 * if the graph has one level, or if the way down is gone. It leaves the state of other searches as it is. */
WideEntries descend_widely(IndexReader &reader, const SearchQuery &query, uint32 top, SearchCounters &counters);

} /* namespace vecext::hnsw */
