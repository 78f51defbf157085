/*
 * exhaustive.h: an exact search of all rows of an index.
 *
 * With a packed copy, it reads only the pages of nodes whose certain lower bound is near enough. Without one,
 * it reads all node pages. Its memory does not grow with the graph.
 */
#pragma once

#include "hnsw/search/index_search.h"

namespace vecext::hnsw {

struct NearRows {
	/* Gets each row at most once, with no page locked. Returns the graph distance beyond which none is wanted. */
	float (*take)(void *state, const RowId &row, IndexDistance distance);
	void *state;
};

/* Call it after prepare_for_copy(), and only if orders_by_index_values(). Its effort goes to the search's counters.
 * False if the copy is absent or fails: the rows taken so far are then not all. */
bool search_exhaustively(IndexSearch *search, const MetaPage &meta, bool in_copy, const NearRows &near);

} /* namespace vecext::hnsw */
