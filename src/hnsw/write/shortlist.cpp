/*
 * shortlist.cpp: see shortlist.h.
 */
#include "hnsw/write/shortlist.h"

#include "hnsw/write/far_candidates.h"
#include "hnsw/write/pending_copy.h"

namespace vecext::hnsw {

void Shortlist::add(uint32 id)
{
	if (count < std::size(ids) && std::find(ids, ids + count, id) == ids + count)
		ids[count++] = id;
}

void make_shortlist(NeighbourSearch &search, const PendingEntry &entry, Shortlist *shortlist)
{
	shortlist->count = 0;
	shortlist->reach = std::numeric_limits<float>::infinity();
	IndexedValue value = {};
	if (!load_pending_value(search.graph(), entry, &value))
		return;
	search.begin(value, Precision::kRough);
	FoundNode *nodes = nullptr;
	uint32 met = search.search_ground(&nodes);
	if (search.is_too_rough(search.value(), {nodes, met})) {
		search.begin(value, Precision::kExact);
		met = search.search_ground(&nodes);
	}
	if (met == 0 || is_outlier(search, {nodes, met})) /* the merge must see all its candidates */
		return;
	if (met == search.candidates())
		shortlist->reach = nodes[met - 1].distance;
	const uint32 fewest = fewest_edges(search, {nodes, met});
	const std::span<FoundNode> all = widen_if_one_sided(search, 0, {nodes, met});
	const uint32 chosen = search.choose_neighbours(all.data(), all.size(), 0, kNoNode);
	if (chosen < fewest) /* the merge would drop the spare edges */
		return;
	/* The merge chooses again, and it can tell a hub only by the candidates that the hub shields. */
	const bool has_hub = search.choose_neighbours(all.data(), chosen, 0, kNoNode) < chosen;
	for (uint32 i = 0; i < all.size() && shortlist->count < Shortlist::kMostFound; i++)
		if (i < chosen || has_hub || search.has_same_value(all[i]))
			shortlist->add(all[i].id);
}

uint32 load_shortlist(NeighbourSearch &search, const Shortlist &shortlist, FoundNode **found)
{
	search.announce(shortlist.nodes());
	for (const uint32 id : shortlist.nodes())
		search.graph().prefetch(id);
	auto *nodes = search.memory().allocate<FoundNode>(shortlist.count + 1);
	uint32 count = 0;
	for (const uint32 id : shortlist.nodes()) {
		NodeHeader header = {};
		if (!search.load_node(id, &nodes[count], &header) || header.level != 0 || !search.counts(header))
			continue;
		nodes[count].distance = search.distance_to(nodes[count].value);
		count++;
	}
	std::sort(nodes, nodes + count, [](const FoundNode &a, const FoundNode &b) { return nearer(a, b); });
	*found = nodes;
	return count;
}

} /* namespace vecext::hnsw */
