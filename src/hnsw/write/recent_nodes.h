/*
 * recent_nodes.h: the last nodes that this process has placed, as further entries for an insertion's search.
 *
 * Rows often arrive topic by topic. Few edges lead to the first nodes of a topic, so the next row's search may miss
 * them. It would then begin a second part of that topic, which no edge joins to the first.
 */
#pragma once

#include "hnsw/write/neighbour_search.h"

namespace vecext::hnsw {

void note_recent_node(Relation index, uint32 id);

/* `found` is the sorted result of a search of level 0. If a recent node is nearer than all of these, this searches from
 * there too. Returns the nodes of both searches, sorted. */
std::span<FoundNode> add_recent_region(NeighbourSearch &search, std::span<FoundNode> found);

} /* namespace vecext::hnsw */
