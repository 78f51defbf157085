/*
 * outlier_sweep.cpp: see outlier_sweep.h.
 */
#include "hnsw/write/outlier_sweep.h"

#include <cmath>
#include <numeric>

#include "hnsw/write/far_candidates.h"

namespace vecext::hnsw {

void OutlierSweep::begin(NeighbourSearch &search, BlockNumber blocks, uint64 changes, pg_prng_state *random)
{
	constexpr double kNodesPerChange = 2, kMostBlocksPerChange = 4; /* an emptied index has few nodes on its pages */
	constexpr uint64 kChangesPerOutlier = 16;
	const double nodes = static_cast<double>(Max(read_meta(search.graph().index()).state.node_count, uint64{1}));
	const double wanted = static_cast<double>(changes) * Min(kNodesPerChange * blocks / nodes, kMostBlocksPerChange);
	search_ = &search;
	blocks_ = blocks;
	block_ = pg_prng_uint32(random) % blocks;
	blocks_left_ = static_cast<BlockNumber>(std::min<double>(wanted + pg_prng_double(random), blocks));
	outliers_left_ = changes / kChangesPerOutlier + 1;
}

uint32 OutlierSweep::next()
{
	if (node_count_ == 0)
		list_next_block();
	while (node_count_ > 0)
		if (const uint32 id = nodes_[--node_count_]; lies_apart(id)) {
			outliers_left_--;
			return id;
		}
	return kNoNode;
}

void OutlierSweep::list_next_block()
{
	Assert(blocks_left_ > 0);
	blocks_left_--;
	block_ = (block_ + 1) % blocks_;
	const IndexFormat &format = search_->graph().handle().format;
	uint32 ids[std::extent_v<decltype(nodes_)>];
	std::iota(ids, ids + format.slots_per_page[0], node_id(format, block_, 0));
	search_->graph().visit_each(ids, format.slots_per_page[0], [&](uint32 id, ConstNodeRecord record) {
		if (record.header().level == 0 && record.header().state == NodeState::kLive)
			nodes_[node_count_++] = id;
	});
}

/* For most nodes, the first edge settles it. */
bool OutlierSweep::lies_apart(uint32 id)
{
	NodeHeader header = {};
	if (!search_->begin_at(id, &header, Precision::kRough))
		return false;
	uint32 ids[LayerSearch::kMaxSlots];
	float spacing = 0;
	for (const uint32 end : std::span(ids, search_->copy_ids(id, ids))) {
		FoundNode neighbour = {};
		if (end == kNoNode || !search_->load_node(end, &neighbour, &header))
			continue;
		if (spacing == 0)
			spacing = spacing_at(neighbour);
		if (gap_between(*search_, search_->value(), neighbour.value) <= kOutlierGaps * spacing)
			return false;
	}
	return spacing > 0;
}

/* The length of a usual edge of a node, or infinity. Its first edge may lead to a near copy, and its last ones to
 * outliers. A twin tells nothing. */
float OutlierSweep::spacing_at(const FoundNode &node)
{
	uint32 ids[LayerSearch::kMaxSlots];
	const size_t count = std::remove(ids, ids + search_->copy_ids(node.id, ids), kNoNode) - ids;
	FoundNode end = {};
	NodeHeader header = {};
	if (count <= kEdgesOfTwin || !search_->load_node(ids[count / 3], &end, &header))
		return HUGE_VALF;
	const float gap = gap_between(*search_, node.value, end.value);
	return gap > 0 ? gap : HUGE_VALF;
}

} /* namespace vecext::hnsw */
