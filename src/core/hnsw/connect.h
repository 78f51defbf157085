/*
 * connect.h: walks over the linked graph: numbering nodes for pages, and making
 * every node reachable.
 *
 * Selecting neighbours anew can take a node's last incoming edge away. Such nodes
 * are rare, but a search never returns them, so a build ends by giving each an
 * edge from a near node that can be reached. What such an edge replaces is never
 * an edge by which the walk went, so nothing gets lost in turn.
 *
 * An outlier also needs ways from near nodes. By inner product, a node needs a way that does not lead over much
 * shorter nodes.
 */
#pragma once

#include "core/hnsw/build_state.h"
#include "core/hnsw/link.h"
#include "vecext/interrupts.h"

namespace vecext::hnsw {

/* Writes all ids of a level that the graph has to order[]: breadth-first from the entry
 * point, then those that this does not reach. False when interrupts ended it. Throws
 * std::bad_alloc. */
bool breadth_first_order(const GraphState &state, int level, const Interrupts &interrupts, uint32_t *order);

/* Leads an edge to every record that cannot be reached, on every level, from
 * the entry point's record of that level. False when interrupts ended it. Throws
 * std::bad_alloc. */
bool connect_all(GraphState &state, Linker &linker, const Interrupts &interrupts);

} /* namespace vecext::hnsw */
