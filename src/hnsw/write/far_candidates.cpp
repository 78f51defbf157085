/*
 * far_candidates.cpp: see far_candidates.h.
 */
#include "hnsw/write/far_candidates.h"

#include <utility>

#include "vecext/hnsw/select.h"

namespace vecext::hnsw {

namespace {

/* kNoNode unless the node is live. VACUUM may have freed or reused the records below a deleted one. */
uint32 record_below(PageGraph &graph, uint32 id, int level)
{
	for (int above = kMaxLevel + 1; id != kNoNode;) {
		NodeHeader header = {};
		graph.visit(id, [&](ConstNodeRecord record) { header = record.header(); });
		if (header.state != NodeState::kLive || header.level >= above)
			break;
		if (header.level == level)
			return id;
		above = header.level;
		id = header.down;
	}
	return kNoNode;
}

constexpr size_t kComparedPairs = 6;

/* How many pairs of the last candidates lie so many times nearer to each other than the first does to the point. */
size_t count_close_pairs(const NeighbourSearch &search, std::span<const FoundNode> found, float times)
{
	if (found.size() < kFewestToJudge)
		return 0;
	const float nearest = gap_between(search, search.value(), found[0].value);
	size_t close = 0;
	for (size_t i = found.size() - kComparedPairs; i < found.size(); i++)
		close += gap_between(search, found[i - 1].value, found[i].value) * times < nearest;
	return close;
}

} /* namespace */

float gap_between(const NeighbourSearch &search, const Value &a, const Value &b)
{
	const GraphDistance &distance = search.distance();
	return distance.metric() == Metric::kInnerProduct ? 2 * distance(a, b) - distance(a, a) - distance(b, b)
													  : distance(a, b);
}

bool is_one_sided(const NeighbourSearch &search, std::span<const FoundNode> found)
{
	return is_one_sided(search.distance(), search.value(), found, [](const FoundNode &node) { return node.value; });
}

bool is_outlier(const NeighbourSearch &search, std::span<const FoundNode> found)
{
	return count_close_pairs(search, found, kOutlierGaps) >= 2;
}

uint32 fewest_edges(const NeighbourSearch &search, std::span<const FoundNode> found)
{
	return count_close_pairs(search, found, 1) >= kComparedPairs / 2
			   ? std::min<uint32>(kFewestToJudge, search.neighbours_at_first(0))
			   : 0;
}

std::span<FoundNode> search_from_top(NeighbourSearch &search, int level)
{
	const IndexState state = read_meta(search.graph().index()).state;
	const uint32 entry = std::cmp_less(state.entry_level, level) ? kNoNode : search.descend(state.entry_point, level);
	FoundNode *found = nullptr;
	const uint32 count = entry == kNoNode ? 0 : search.search_level(entry, &found);
	return {found, count};
}

std::span<FoundNode> add_from_above(NeighbourSearch &search, int level, std::span<const FoundNode> found,
									std::span<const FoundNode> above)
{
	auto *all = search.memory().allocate<FoundNode>(found.size() + above.size() + 1);
	FoundNode *end = std::ranges::copy(found, all).out;
	for (FoundNode node : above) {
		node.id = record_below(search.graph(), node.id, level);
		if (node.id != kNoNode && std::ranges::find(found, node.id, &FoundNode::id) == found.end())
			*end++ = node;
	}
	std::sort(all, end, [](const FoundNode &a, const FoundNode &b) { return nearer(a, b); });
	return {all, end};
}

std::span<FoundNode> widen_if_one_sided(NeighbourSearch &search, int level, std::span<FoundNode> found)
{
	std::span<FoundNode> last = found;
	for (int higher = level + 1; is_one_sided(search, last); higher++) {
		last = search_from_top(search, higher);
		found = add_from_above(search, level, found, last);
	}
	return found;
}

} /* namespace vecext::hnsw */
