/*
 * far_query.h: queries that lie far from all rows, which no curve describes (hnsw/recall/README.md).
 */
#pragma once

#include <algorithm>
#include <functional>
#include <span>

#include "hnsw/search/index_search.h"

namespace vecext::hnsw {

/* The best nodes of a walk, nearest first. Of nodes that are equally far, it has only one. */
struct NearestNodes {
	Candidate nodes[kLeastRank + 1] = {};
	uint32 count = 0;

	void offer(float distance, uint32 id)
	{
		if (count == kLeastRank && distance >= nodes[count - 1].distance)
			return;
		Candidate *place = std::ranges::lower_bound(nodes, nodes + count, distance, {}, &Candidate::distance);
		if (place != nodes + count && place->distance == distance)
			return;
		std::copy_backward(place, nodes + count, nodes + count + 1);
		*place = {distance, id};
		count = std::min(count + 1, kLeastRank);
	}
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

inline NearestNodes nearest_nodes(std::span<const FoundRow> rows)
{
	return nodes_up_to_rank(rows, &FoundRow::distance, &FoundRow::node, kLeastRank);
}

/* Calls `use` with the value of a node, unless the node is gone. If only the table has it, the code stands in. */
template <class Use> void visit_value(IndexSearch *search, uint32 node, Use use)
{
	PageGraph &graph = search->reader.graph;
	const IndexFormat &format = graph.handle().format;
	void *decoded = format.exact_in_heap() ? palloc(graph.handle().value_bytes(nullptr)) : nullptr;
	NodeHeader header = {};
	const bool is_present = graph.visit(node, [&](ConstNodeRecord record) {
		header = record.header();
		if (decoded != nullptr)
			use(Value{decoded, search->query.coder.decode(record.value(), decoded)});
		else if (!format.values_apart())
			use(Value{record.value(), header.norm});
	});
	if (is_present && format.values_apart())
		graph.visit_value(header, [&](const void *value) { use(Value{value, header.norm}); });
	if (decoded != nullptr)
		pfree(decoded);
}

/* Call it after a first walk. False unless the search aims at a recall. It reads a few nodes with their values. */
bool is_far_query(IndexSearch *search, const NearestNodes &nearest);

/* Whether a far query needs so much more effort than the search has that a second walk repays it. */
bool far_query_needs_more(const IndexSearch &search);

/* Changes search->progress, for the next walk. */
void raise_effort_for_far_query(IndexSearch *search);

} /* namespace vecext::hnsw */
