/*
 * unpopular_nodes.h: far queries by inner product whose answer the graph hardly leads to (hnsw/recall/README.md).
 *
 * Call the tests after each walk. If one holds, only a scan of all nodes reaches the target of recall.
 */
#pragma once

#include <functional>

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

/* The kLeastRank nodes that end at a rank, or at the last item. Pending rows count for the rank, but are left out. */
template <class Items, class DistanceOf, class NodeOf>
NearestNodes nodes_up_to_rank(const Items &items, DistanceOf distance_of, NodeOf node_of, size_t rank)
{
	const size_t last = std::min<size_t>(rank, items.size());
	const float least = last > kLeastRank ? distance_at_rank(items, distance_of, last - kLeastRank) : -kNoRange;
	NearestNodes nodes;
	for (const auto &item : items)
		if (std::invoke(distance_of, item) >= least && std::invoke(node_of, item) != kNoNode)
			nodes.offer(std::invoke(distance_of, item), std::invoke(node_of, item));
	return nodes;
}

/* Both need may_have_unpopular_nodes(), and are false unless the search can afford that scan. A finding holds for the
 * later walks of the query on pages, which may give no nodes. */
bool needs_scan_of_pages(IndexSearch *search, const NodesToTest &nodes);
bool needs_scan_of_copy(IndexSearch *search, const packed::Graph &graph, const NodesToTest &nodes);

} /* namespace vecext::hnsw */
