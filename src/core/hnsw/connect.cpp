/* connect.cpp: breadth-first walks over one level. */
#include "core/hnsw/connect.h"

#include <algorithm>
#include <span>
#include <vector>

namespace vecext::hnsw {

namespace {

constexpr uint32_t kCheckInterval = 4096;
/* A node is much longer than another if its squared length is so many times as large. */
constexpr float kMuchLonger = 2 * 2;

/* A walk that goes on from whatever is added. The queue is the order of visits. With the squared lengths of the nodes,
 * it takes no edge to a much longer one. */
class Walk {
public:
	Walk(const GraphState &state, int level, uint32_t *queue, std::span<const float> squares = {})
		: state_(state), level_(state.levels[level]), parents_(level_.count, kNoNode), squares_(squares), queue_(queue)
	{
	}

	bool seen(uint32_t id) const { return parents_[id] != kNoNode; }
	void add(uint32_t id, uint32_t parent)
	{
		if (seen(id))
			return;
		parents_[id] = parent;
		queue_[size_++] = id;
	}
	/* Visits what is queued; false when interrupts ended it. */
	bool run(const Interrupts &interrupts)
	{
		while (done_ < size_) {
			if (size_ - done_ > kRecordsAhead)
				state_.read_ahead(level_, queue_[done_ + kRecordsAhead],
								  level_.layout->ids_offset + level_.layout->slots * sizeof(uint32_t));
			const uint32_t id = queue_[done_++];
			const NodeRecord record = level_.record(id);
			for (const uint32_t end : std::span(record.ids(), record.header().slots_used))
				if (end != kNoNode && (squares_.empty() || squares_[end] <= kMuchLonger * squares_[id]))
					add(end, id);
			if (done_ % kCheckInterval == 0 && interrupts.check())
				return false;
		}
		return true;
	}
	uint32_t size() const { return size_; }
	uint32_t operator[](uint32_t i) const { return queue_[i]; }
	/* By node: from where it was added. */
	const uint32_t *parents() const { return parents_.data(); }

private:
	const GraphState &state_;
	const Level &level_;
	std::vector<uint32_t> parents_;
	std::span<const float> squares_;
	uint32_t *queue_;
	uint32_t size_ = 0, done_ = 0;
};

/* Leads an edge to a node from the nearest seen one that has a free slot, or else one
 * that may be taken. The edges that a walk took form a tree, so most nodes have one.
 * Returns that node. */
uint32_t attach(Linker &linker, int level, uint32_t id, uint32_t start, const Walk &walk)
{
	linker.look_around(level, id);
	uint32_t roomy = linker.nearest_with_room(level, walk.parents());
	if (roomy != kNoNode && linker.lead_edge(level, roomy, id, walk.parents()))
		return roomy;
	const ArenaVector<Candidate> &near = linker.search_near(level, id, start);
	roomy = linker.nearest_with_room(level, walk.parents());
	if (roomy != kNoNode && linker.lead_edge(level, roomy, id, walk.parents()))
		return roomy;
	for (const Candidate &candidate : near)
		if (linker.lead_edge(level, candidate.id, id, walk.parents()))
			return candidate.id;
	for (uint32_t i = walk.size(); i-- > 0;)
		if (linker.lead_edge(level, walk[i], id, walk.parents()))
			return walk[i];
	return start;
}

/* False when interrupts ended it. */
bool connect_level(GraphState &state, Linker &linker, int level, uint32_t start, uint32_t *queue,
				   const Interrupts &interrupts)
{
	const uint32_t count = state.levels[level].count;
	Walk walk(state, level, queue);
	walk.add(start, start);
	if (!walk.run(interrupts))
		return false;
	for (uint32_t id = 0; id < count && walk.size() < count; id++) {
		if (walk.seen(id))
			continue;
		walk.add(id, attach(linker, level, id, start, walk));
		if (interrupts.check() || !walk.run(interrupts))
			return false;
	}
	return true;
}

/* Leads an edge to a node from where a search for it ends, unless that search meets it or finds only better ones. */
void attach_if_missed(const GraphState &state, Linker &linker, uint32_t id, float square, uint32_t start,
					  const Walk &walk)
{
	const ArenaVector<Candidate> &near = linker.search_near(0, id, start);
	if (near[near.size() - 1].distance <= -square || std::ranges::count(near, id, &Candidate::id) > 0)
		return;
	for (const Candidate &candidate : near) {
		const NodeRecord record = state.levels[0].record(candidate.id);
		if (std::count(record.ids(), record.ids() + record.header().slots_used, id) > 0)
			return;
		if (free_slot({record.bytes, record.layout}) >= 0 && linker.lead_edge(0, candidate.id, id, walk.parents()))
			return;
	}
}

/* A search by inner product soon leaves the short nodes behind. So their edges are no way to a much longer node. It
 * fills only free slots. False when interrupts ended it. */
bool connect_long_nodes(GraphState &state, Linker &linker, uint32_t entry, uint32_t *queue,
						const Interrupts &interrupts)
{
	const uint32_t count = state.levels[0].count;
	std::vector<float> squares(count);
	for (uint32_t id = 0; id < count; id++) {
		const Value value = state.value(0, id);
		squares[id] = -state.distance(value, value);
		if (id % kCheckInterval == 0 && interrupts.check())
			return false;
	}
	if (std::ranges::max(squares) <= kMuchLonger * std::ranges::min(squares))
		return true;
	const uint32_t start = linker.search_near(0, entry, entry)[0].id;
	Walk walk(state, 0, queue, squares);
	walk.add(start, start);
	for (uint32_t id = 0; id < count; id++) {
		if (!walk.run(interrupts))
			return false;
		if (walk.seen(id))
			continue;
		attach_if_missed(state, linker, id, squares[id], start, walk);
		walk.add(id, id);
		if (interrupts.check())
			return false;
	}
	return true;
}

/* The result lies in `room`, which has LayerSearch::kMaxSlots places. */
std::span<const uint32_t> ends_of_edges(const Level &level, uint32_t id, uint32_t *room)
{
	const NodeRecord record = level.record(id);
	return {room, std::remove_copy(record.ids(), record.ids() + record.header().slots_used, room, kNoNode)};
}

/* An outlier chooses popular nodes, and their full lists drop it. Then only far nodes lead to it, and searches for it
 * hardly pass those. So a node with at most half as many ways in as out gets edges from neighbours that have room.
 * False when interrupts ended it. */
bool connect_outliers(GraphState &state, Linker &linker, std::span<uint32_t> ways_in, const Interrupts &interrupts)
{
	constexpr uint32_t kNewWays = 3;
	const Level &level = state.levels[0];
	uint32_t own[LayerSearch::kMaxSlots], of_neighbour[LayerSearch::kMaxSlots];
	std::ranges::fill(ways_in, 0);
	for (uint32_t id = 0; id < level.count; id++) {
		if (id % kCheckInterval == 0 && interrupts.check())
			return false;
		for (const uint32_t end : ends_of_edges(level, id, own))
			ways_in[end]++;
	}
	for (uint32_t id = 0; id < level.count; id++) {
		if (id % kCheckInterval == 0 && interrupts.check())
			return false;
		const std::span<const uint32_t> neighbours = ends_of_edges(level, id, own);
		if (neighbours.empty() || ways_in[id] > neighbours.size() / 2 ||
			!is_nearness_mutual(state.distance, state.value(0, id), state.value(0, neighbours.front())))
			continue;
		linker.look_around(0, id);
		for (uint32_t added = 0; const uint32_t from : neighbours) {
			const std::span<const uint32_t> ends = ends_of_edges(level, from, of_neighbour);
			if (ends.size() + kSlotsLeftFree < level.layout->slots && std::ranges::count(ends, id) == 0)
				added += linker.lead_edge(0, from, id, nullptr) ? 1 : 0;
			if (added == kNewWays)
				break;
		}
	}
	return true;
}

} /* namespace */

bool breadth_first_order(const GraphState &state, int level, const Interrupts &interrupts, uint32_t *order)
{
	const EntryPoint entry = state.entry();
	if (entry.level < 0)
		return true;
	Walk walk(state, level, order);
	const uint32_t start = state.descend_to(level, entry.level, entry.id);
	walk.add(start, start);
	if (!walk.run(interrupts))
		return false;
	for (uint32_t id = 0; id < state.levels[level].count; id++) {
		walk.add(id, id);
		if (!walk.run(interrupts))
			return false;
	}
	return true;
}

bool connect_all(GraphState &state, Linker &linker, const Interrupts &interrupts)
{
	const EntryPoint entry = state.entry();
	std::vector<uint32_t> queue(state.levels[0].count);
	if (!connect_outliers(state, linker, queue, interrupts))
		return false;
	for (int level = entry.level; level >= 0; level--) {
		const uint32_t start = state.descend_to(level, entry.level, entry.id);
		if (!connect_level(state, linker, level, start, queue.data(), interrupts))
			return false;
	}
	if (entry.level < 0 || state.options.metric != Metric::kInnerProduct ||
		state.options.element == ElementType::kSparse)
		return true;
	return connect_long_nodes(state, linker, state.descend_to(0, entry.level, entry.id), queue.data(), interrupts);
}

} /* namespace vecext::hnsw */
