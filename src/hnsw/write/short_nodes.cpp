/*
 * short_nodes.cpp: see short_nodes.h.
 */
#include "hnsw/write/short_nodes.h"

#include "vecext/hnsw/select.h"

namespace vecext::hnsw {

namespace {

/* Always false with another metric, and beside a zero vector. */
bool is_much_longer(const NeighbourSearch &search, const FoundNode &node)
{
	constexpr float kTimes = 4;
	const float inverse_length = comparable(search.distance(), node.value);
	return inverse_length > 0 && kTimes * inverse_length < comparable(search.distance(), search.value());
}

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
	if (!is_much_longer(search, from))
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
				header.state != NodeState::kLive || is_much_longer(search, node))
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

bool is_half_empty(NeighbourSearch &search, uint32 id)
{
	uint32 ids[LayerSearch::kMaxSlots];
	const uint32 used = search.copy_ids(id, ids);
	return used - std::count(ids, ids + used, kNoNode) < search.graph().handle().format.slots[0] / 2;
}

} /* namespace */

bool link_among_short_nodes(EdgeWriter &writer, uint32 id, std::span<const FoundNode> chosen)
{
	constexpr size_t kChosenPerLongNode = 4;
	NeighbourSearch &search = writer.search();
	const auto is_long = [&](const FoundNode &node) { return is_much_longer(search, node); };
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
	const auto way = std::ranges::find_if(
		chosen, [&](const FoundNode &node) { return is_long(node) && is_half_empty(search, node.id); });
	if (way != chosen.end())
		writer.add_edge(*way, id);
	return true;
}

} /* namespace vecext::hnsw */
