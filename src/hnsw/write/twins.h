/*
 * twins.h: rows with equal values. A node holds kMaxRowsPerNode of them, and further ones get *twins* of that node.
 *
 * One twin, the *head*, has ordinary edges. The others hang from it in a chain, on level 0 only. So they take one
 * slot of the head's list, and none of its neighbours' lists. README.md has the rules that keep it so.
 *
 * The caller holds kGraphLock.
 */
#pragma once

#include "hnsw/pages/node_records.h"
#include "hnsw/write/neighbour_search.h"

namespace vecext::hnsw {

/* Adds a row with the point's value to the head or to one of the first twins behind it. Rows that the table has
 * pruned make room for it. False if all are full. */
bool join_twins(NeighbourSearch &search, uint32 head, const RowId &row, const PendingSource &source);

/* A live neighbour of the node that has the point's value and is not in `known`, or kNoNode. */
uint32 next_twin(NeighbourSearch &search, uint32 id, std::span<const uint32> known);

} /* namespace vecext::hnsw */
