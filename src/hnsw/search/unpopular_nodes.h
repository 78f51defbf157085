/*
 * unpopular_nodes.h: far queries by inner product whose answer the graph hardly leads to (hnsw/recall/README.md).
 *
 * Call the tests after a first walk. If one holds, only a scan of all nodes reaches the target of recall.
 */
#pragma once

#include "hnsw/search/far_query.h"
#include "vecext/packed/walk.h"

namespace vecext::hnsw {

/* Whether the index and the search are of a kind that the tests apply to. */
bool may_have_unpopular_nodes(const IndexSearch &search);

/* Both are false unless the search can afford that scan. A finding holds for the later walks of the query on pages,
 * which may give no nodes. In the copy, only the nodes beyond that distance count. */
bool needs_scan_of_pages(IndexSearch *search, const NearestNodes &nearest);
bool needs_scan_of_copy(IndexSearch *search, const packed::Graph &graph, std::span<const packed::Measured> measured,
						float beyond);

} /* namespace vecext::hnsw */
