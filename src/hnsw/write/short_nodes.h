/*
 * short_nodes.h: by inner product, edges for a new node that has chosen much longer vectors.
 *
 * All short vectors choose the same few long ones. Edges back would fill the lists that every search reads, and the
 * short vectors would not lead to each other. So the short ones are linked among themselves, as a build links them.
 */
#pragma once

#include "hnsw/write/edge_writer.h"

namespace vecext::hnsw {

/* The writer's point is node `id` of level 0, and leads to `chosen`, nearest first. False if it still needs the usual
 * edges from these: none of them is much longer, or no short node near them takes an edge. */
bool link_among_short_nodes(EdgeWriter &writer, uint32 id, std::span<const FoundNode> chosen);

} /* namespace vecext::hnsw */
