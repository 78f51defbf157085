/* near_order.cpp: see near_order.h. */
#include "core/hnsw/near_order.h"

#include <queue>

namespace vecext::hnsw {

namespace {

/* The records that wait for their turn, by the number of edges that lead to them from the window. */
class NearestFirst {
public:
	explicit NearestFirst(uint32_t count) : edges_(count) {}

	void gain(uint32_t id)
	{
		if (edges_[id] != kPlaced)
			waiting_.push({++edges_[id], clock_++, id});
	}
	/* Its entries stay as they are until take() meets them. */
	void lose(uint32_t id)
	{
		if (edges_[id] != kPlaced)
			edges_[id]--;
	}
	/* kNoNode when none waits. */
	uint32_t take()
	{
		while (!waiting_.empty()) {
			const Entry best = waiting_.top();
			waiting_.pop();
			uint32_t &edges = edges_[best.id];
			if (edges == best.edges) {
				edges = kPlaced;
				return best.id;
			}
			if (edges < best.edges)
				waiting_.push({edges, best.time, best.id});
		}
		return kNoNode;
	}

private:
	static constexpr uint32_t kPlaced = UINT32_MAX;

	/* Of equal ones, the latest comes first. */
	struct Entry {
		uint32_t edges, time, id;
		auto operator<=>(const Entry &) const = default;
	};

	std::vector<uint32_t> edges_;
	std::priority_queue<Entry> waiting_;
	uint32_t clock_ = 0;
};

template <class F> void for_each_edge(const NodeRecord &record, F f)
{
	for (uint32_t j = 0; j < record.header().slots_used; j++)
		if (record.ids()[j] != kNoNode)
			f(record.ids()[j]);
}

} /* namespace */

bool number_by_nearness(const GraphState &state, int level, const Interrupts &interrupts, std::vector<uint32_t> &turns)
{
	constexpr uint32_t kWindow = 64, kCheckInterval = 4096;
	const Level &records = state.levels[level];
	const EntryPoint entry = state.entry();
	turns.assign(records.count, 0);
	NearestFirst queue(records.count);
	queue.gain(state.descend_to(level, entry.level, entry.id));
	uint32_t window[kWindow] = {};
	for (uint32_t turn = 0, id = queue.take(); id != kNoNode; turn++, id = queue.take()) {
		turns[id] = turn;
		uint32_t &oldest = window[turn % kWindow];
		if (turn >= kWindow)
			for_each_edge(records.record(oldest), [&](uint32_t to) { queue.lose(to); });
		oldest = id;
		for_each_edge(records.record(id), [&](uint32_t to) { queue.gain(to); });
		if ((turn + 1) % kCheckInterval == 0 && interrupts.check())
			return false;
	}
	return true;
}

} /* namespace vecext::hnsw */
