/*
 * unpopular_nodes.h: far queries by inner product whose answer the graph hardly leads to (hnsw/recall/README.md).
 *
 * Call the tests after each walk. If one holds, only a scan of all nodes reaches the target of recall.
 */
#pragma once

#include "hnsw/search/far_query.h"
#include "vecext/packed/walk.h"

namespace vecext::hnsw {

/* Whether the index and the search are of a kind that the tests apply to. */
bool may_have_unpopular_nodes(const IndexSearch &search);

/* The nodes of a walk that the tests look at. */
struct NodesToTest {
	NearestNodes nearest; /* it stays empty once an earlier walk has tested them */
	NearestNodes last;    /* where the answer may end. The nearer rows may be dead, or fail the filter. */
};

/* Both need may_have_unpopular_nodes(), and are false unless the search can afford that scan. A finding holds for the
 * later walks of the query on pages, which may give no nodes. */
bool needs_scan_of_pages(IndexSearch *search, const NodesToTest &nodes);
bool needs_scan_of_copy(IndexSearch *search, const packed::Graph &graph, const NodesToTest &nodes);

} /* namespace vecext::hnsw */
