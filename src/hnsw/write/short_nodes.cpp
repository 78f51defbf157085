/*
 * short_nodes.cpp: see short_nodes.h.
 */
#include "hnsw/write/short_nodes.h"

namespace vecext::hnsw {

namespace {

/* A best-first search that passes over the long nodes. It goes by values, because a record does not tell a length.
 * A node as far as the one that leads to it is a twin, which must get no edges (twins.h). */
std::span<FoundNode> search_short_nodes(NeighbourSearch &search, FoundNode from)
{
	VisitedSet met = {}, expanded = {};
	met.init(search.memory(), 0);
	expanded.init(search.memory(), 0);
	ArenaVector<FoundNode> beam;
	beam.init(search.memory(), search.candidates());
	met.insert(from.id);
	expanded.insert(from.id);
	if (!search.is_much_longer(from))
		beam.push_back(from);
	for (;;) {
		CHECK_FOR_INTERRUPTS();
		uint32 ids[LayerSearch::kMaxSlots];
		const std::span<const uint32> ends(ids, search.copy_ids(from.id, ids));
		search.announce(ends);
		for (const uint32 id : ends) {
			FoundNode node = {};
			NodeHeader header = {};
			if (id == kNoNode || !met.insert(id) || !search.load_node(id, &node, &header) ||
				header.state != NodeState::kLive || search.is_much_longer(node))
				continue;
			node.distance = search.distance_to(node.value);
			if (node.distance != from.distance)
				beam.push_back(node);
		}
		std::sort(beam.begin(), beam.end(), nearer);
		beam.resize(std::min(beam.size(), search.candidates() / 2));
		const auto *next = std::ranges::find_if(beam, [&](const FoundNode &node) { return expanded.insert(node.id); });
		if (next == beam.end())
			return {beam.begin(), beam.size()};
		from = *next;
	}
}

} /* namespace */

bool link_among_short_nodes(EdgeWriter &writer, uint32 id, std::span<const FoundNode> chosen)
{
	constexpr size_t kChosenPerLongNode = 4;
	NeighbourSearch &search = writer.search();
	const auto is_long = [&](const FoundNode &node) { return search.is_much_longer(node); };
	const size_t long_nodes = std::ranges::count_if(chosen, is_long);
	if (long_nodes == 0)
		return false;
	bool is_linked = false;
	for (const FoundNode &node : chosen)
		is_linked |= !is_long(node) && writer.add_edge(node, id);
	/* Then the long nodes have taken much of the first search's beam. */
	if (long_nodes * kChosenPerLongNode >= chosen.size()) {
		const auto first_short = std::ranges::find_if_not(chosen, is_long);
		const FoundNode &start = first_short != chosen.end() ? *first_short : chosen[0];
		is_linked |= writer.link_again(id, search_short_nodes(search, start));
	}
	if (!is_linked)
		return false;
	/* A search needs some ways to the short nodes, for when the long ones are dead or fail its filter. */
	for (const FoundNode &node : chosen)
		if (is_long(node) && writer.is_half_empty(node.id) && writer.add_edge(node, id))
			break;
	return true;
}

} /* namespace vecext::hnsw */
