/*
 * unpopular_nodes.h: far queries by inner product whose answer the graph hardly leads to (hnsw/recall/README.md).
 *
 * Call the tests after a first walk. If one holds, only a scan of all nodes reaches the target of recall.
 */
#pragma once

#include "hnsw/search/far_query.h"
#include "vecext/packed/walk.h"

namespace vecext::hnsw {

/* Both are false unless the search aims at a recall and can afford that scan. */
bool needs_scan_of_pages(IndexSearch *search, std::span<const FoundRow> rows);
bool needs_scan_of_copy(IndexSearch *search, const packed::Graph &graph, std::span<const packed::Measured> measured);

} /* namespace vecext::hnsw */
