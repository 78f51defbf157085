/*
 * returned_rows.h: remembers the rows that a search has returned, so that a later batch can skip them.
 */
#pragma once

#include <algorithm>

#include "search/run/search_state.h"

namespace vecext::search {

inline void note_returned(ReturnedRows &returned, const TupleTableSlot *slot, DistanceRank rank, double distance)
{
	returned.keys.push_back(hnsw::row_key(hnsw::row_of(slot->tts_tid)));
	returned.current = {distance, hnsw::row_of(slot->tts_tid), rank};
}

/* Called when a batch begins. */
inline void sort_returned(ReturnedRows &returned)
{
	std::sort(returned.keys.begin(), returned.keys.end());
	returned.before = returned.keys.size();
}

/* By an earlier batch. */
inline bool was_returned(const ReturnedRows &returned, const ItemPointerData &tid)
{
	const uint64 *first = returned.keys.begin();
	return std::binary_search(first, first + returned.before, hnsw::row_key(hnsw::row_of(tid)));
}

/* Says that the current row has left the node: no nearer one may follow it. */
inline void hold_order(ReturnedRows &returned)
{
	if (returned.current.rank == DistanceRank::kNumber)
		returned.last_distance = returned.current.distance;
}

} /* namespace vecext::search */
