/*
 * near_order.h: an order of one level's records in which those that follow each other lie close together.
 *
 * The next record is the one that most of the recently placed ones lead to (Wei et al., "Speedup graph
 * processing by graph ordering", SIGMOD 2016, without its sibling score). So the order finishes a cluster
 * before it leaves it. A breadth-first order would have a frontier in all clusters at once.
 */
#pragma once

#include <vector>

#include "core/hnsw/build_state.h"
#include "vecext/interrupts.h"

namespace vecext::hnsw {

/* Sets turns[id] to the record's position in that order, or to 0 if the entry point does not lead to it.
 * The graph must have the level. False when interrupts ended the work. Throws std::bad_alloc. */
bool number_by_nearness(const GraphState &state, int level, const Interrupts &interrupts, std::vector<uint32_t> &turns);

} /* namespace vecext::hnsw */
