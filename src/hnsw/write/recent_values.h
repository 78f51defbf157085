/*
 * recent_values.h: the nodes of the values that this process has lately inserted by inner product.
 *
 * By that metric a vector is not the nearest to itself, so a search for a short one misses its node. Each row with a
 * repeated value would then get a node of its own. With other metrics these functions do nothing.
 *
 * The caller holds kGraphLock, and `value` is the point of `search`.
 */
#pragma once

#include "hnsw/write/neighbour_search.h"

namespace vecext::hnsw {

/* `node` is a record of level 0 that has its edges. It may take the place of another value's. */
void remember_node(NeighbourSearch &search, const IndexedValue &value, uint32 node);

/* A live record of level 0 that has the value, or kNoNode. */
uint32 remembered_node(NeighbourSearch &search, const IndexedValue &value);

} /* namespace vecext::hnsw */
