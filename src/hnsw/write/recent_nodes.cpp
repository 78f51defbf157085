/*
 * recent_nodes.cpp: see recent_nodes.h.
 */
#include "hnsw/write/recent_nodes.h"

namespace vecext::hnsw {

namespace {

/* Enough for several clients whose rows arrive in turns. */
constexpr uint32 kPlacedNodes = 16;

/* Only hints: VACUUM may have freed or reused a record, and TRUNCATE may have emptied its file. */
struct PlacedNode {
	Oid file;
	uint32 id;
};
PlacedNode placed_nodes[kPlacedNodes];
uint32 placed_count;

bool has_node(std::span<const FoundNode> nodes, uint32 id)
{
	return std::ranges::find(nodes, id, &FoundNode::id) != nodes.end();
}

/* kNoNode unless one is nearer than all that were found. */
uint32 nearer_recent_node(NeighbourSearch &search, std::span<const FoundNode> found)
{
	Relation index = search.graph().index();
	const BlockNumber blocks = RelationGetNumberOfBlocks(index);
	Candidate nearest = {found[0].distance, kNoNode};
	for (const auto [file, id] : placed_nodes) {
		FoundNode node = {};
		NodeHeader header = {};
		if (file != index->rd_rel->relfilenode || block_of(search.graph().handle().format, id) >= blocks ||
			has_node(found, id) || !search.load_node(id, &node, &header) || header.level != 0 || !search.counts(header))
			continue;
		if (const float distance = search.distance_to(node.value); distance < nearest.distance)
			nearest = {distance, id};
	}
	return nearest.id;
}

} /* namespace */

void note_recent_node(Relation index, uint32 id)
{
	placed_nodes[placed_count++ % kPlacedNodes] = {index->rd_rel->relfilenode, id};
}

std::span<FoundNode> add_recent_region(NeighbourSearch &search, std::span<FoundNode> found)
{
	const uint32 entry = found.empty() ? kNoNode : nearer_recent_node(search, found);
	if (entry == kNoNode)
		return found;
	FoundNode *region = nullptr;
	const uint32 count = search.search_level(entry, &region);
	FoundNode *end = std::remove_if(region, region + count, [&](const auto &node) { return has_node(found, node.id); });
	auto *all = search.memory().allocate<FoundNode>(found.size() + count);
	return {all, std::merge(found.begin(), found.end(), region, end, all,
							[](const FoundNode &a, const FoundNode &b) { return nearer(a, b); })};
}

} /* namespace vecext::hnsw */
