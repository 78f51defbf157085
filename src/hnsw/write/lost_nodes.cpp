/*
 * lost_nodes.cpp: see lost_nodes.h.
 */
#include "hnsw/write/lost_nodes.h"

#include "hnsw/pages/options.h"
#include "hnsw/write/far_candidates.h"
#include "vecext/hnsw/select.h"

namespace vecext::hnsw {

namespace {

/* How many more nodes this process may examine. It outlasts a sample, because a single row earns too few to follow up
 * a lost node. */
constexpr uint64 kMostSaved = 512;
uint64 allowance = kMostSaved;

bool differs_in_length(NeighbourSearch &search, uint32 other)
{
	FoundNode node = {};
	NodeHeader header = {};
	return search.load_node(other, &node, &header) &&
		   !is_nearness_mutual(search.distance(), search.value(), node.value);
}

/* Where a search for the point has ended, relative to the point's nearer neighbours. */
enum class Ending { kAmongThem, kMuchFarther, kNearer };

/* The point is node `id`. In a small group, most edges lead to other groups. */
Ending ending_of(NeighbourSearch &search, uint32 id, std::span<const FoundNode> found)
{
	constexpr float kTimesAnEdge = 2;
	constexpr uint32 kEdgesPerNearOne = 8;
	FoundNode *neighbours = nullptr;
	const uint32 count = search.load_neighbours(id, &neighbours);
	if (count <= kEdgesOfTwin)
		return Ending::kAmongThem;
	const float own = search.distance_to(search.value()), near = neighbours[count / kEdgesPerNearOne].distance;
	if (found[0].distance - own > kTimesAnEdge * (near - own))
		return Ending::kMuchFarther;
	return found[found.size() / 2].distance < near ? Ending::kNearer : Ending::kAmongThem;
}

} /* namespace */

LostNodes::LostNodes(EdgeWriter &writer, uint64 changes, uint64 seed) : writer_(writer)
{
	constexpr uint64 kChangesPerExamined = 16, kMostPerChange = 2;
	constexpr uint64 kEnoughForGroups = 512; /* they likely meet any group with half a percent of the nodes */
	const PageGraph &graph = writer.graph();
	if (graph.layout().element == ElementType::kSparse)
		return;
	pg_prng_seed(&random_, seed);
	wanted_ = (changes + pg_prng_uint32(&random_) % kChangesPerExamined) / kChangesPerExamined;
	allowance = Min(allowance, kMostSaved) + changes * kMostPerChange;
	if (graph.handle().metric() != Metric::kInnerProduct || options_of(graph.index()).normalized)
		wanted_ = Min(wanted_, kEnoughForGroups);
	blocks_ = RelationGetNumberOfBlocks(graph.index());
	outliers_.begin(writer.search(), blocks_, changes, &random_);
}

bool LostNodes::examine_next()
{
	CHECK_FOR_INTERRUPTS();
	if ((wanted_ > 0 || suspect_count_ > 0) && allowance > 0)
		examine_any();
	else if (!outliers_.has_ended())
		examine_outlier();
	else
		return false;
	return true;
}

/* Several groups are about equally far from an outlier, and a narrow search sees only one. */
void LostNodes::examine_outlier()
{
	const uint32 id = outliers_.next();
	const std::span<FoundNode> found = id == kNoNode ? std::span<FoundNode>() : search_for(id);
	if (found.empty())
		return;
	link(id, found);
	writer_.link_again(id, search_from_top(writer_.search(), 0));
}

void LostNodes::examine_any()
{
	constexpr uint64 kExaminedPerLost = 32;
	NeighbourSearch &search = writer_.search();
	allowance--;
	const bool takes_suspect = suspect_count_ > 0 && (allowance % 2 == 0 || wanted_ == 0);
	const uint32 id = takes_suspect ? suspects_[--suspect_count_] : random_node();
	wanted_ -= wanted_ > 0;
	if (id == kNoNode)
		return;
	uint32 ids[LayerSearch::kMaxSlots];
	const std::span neighbours(ids, std::remove(ids, ids + search.copy_ids(id, ids), kNoNode));
	if (neighbours.empty())
		return;
	const std::span<FoundNode> found = search_for(id);
	if (found.empty())
		return;
	const bool is_uneven = differs_in_length(search, neighbours.back());
	const Ending ending = ending_of(search, id, found);
	if (!is_uneven && ending == Ending::kAmongThem)
		return;
	link(id, found);
	/* By L2, the searches for many long vectors end nearer. A growing sample would triple the time of their merges. */
	if (is_uneven || ending == Ending::kMuchFarther)
		wanted_ += kExaminedPerLost;
	for (const uint32 neighbour : neighbours)
		if (suspect_count_ < kMostSuspects)
			suspects_[suspect_count_++] = neighbour;
}

/* Most pages hold values, so it takes several tries. */
uint32 LostNodes::random_node()
{
	constexpr int kMostTries = 64;
	const IndexFormat &format = writer_.graph().handle().format;
	uint32 found = kNoNode;
	for (int tries = 0; tries < kMostTries && found == kNoNode; tries++) {
		const BlockNumber block = pg_prng_uint32(&random_) % blocks_;
		const uint32 id = node_id(format, block, pg_prng_uint32(&random_) % format.slots_per_page[0]);
		writer_.graph().visit(id, [&](ConstNodeRecord record) {
			if (record.header().level == 0)
				found = id;
		});
	}
	return found;
}

/* Begins at the node, and returns where a narrow search for it has ended. That is empty unless the node is lost. */
std::span<FoundNode> LostNodes::search_for(uint32 id)
{
	constexpr uint32 kNarrowBeam = 12;
	NeighbourSearch &search = writer_.search();
	NodeHeader header = {};
	if (!search.begin_at(id, &header) || header.state != NodeState::kLive)
		return {};
	const uint32 usual = search.candidates();
	search.set_candidates(Min(usual, kNarrowBeam));
	const std::span<FoundNode> found = search_from_top(search, 0);
	search.set_candidates(usual);
	/* Longer vectors may rightly fill the beam, and a twin needs only its chain (twins.h). */
	const auto stands_for_it = [&](const FoundNode &node) { return node.id == id || search.has_same_value(node); };
	if (found.empty() || found.back().distance <= search.distance_to(search.value()) ||
		std::ranges::any_of(found, stands_for_it))
		return {};
	return found;
}

void LostNodes::link(uint32 id, std::span<FoundNode> found)
{
	if (!writer_.link_again(id, found))
		writer_.link_somewhere(id, found.data(), found.size());
}

} /* namespace vecext::hnsw */
