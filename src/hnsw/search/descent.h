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

} /* namespace vecext::hnsw */
