/*
 * bounded_nodes.cpp: the source of open_bounded_nodes() in sources.h.
 *
 * One pass over a full copy gives a certain lower bound for each node. Each batch then reads the pages of the nodes with
 * the next bounds. So a search that needs more rows pays only for those.
 */
#include <algorithm>

#include "hnsw/search/collect_rows.h"
#include "hnsw/search/copy_bounds.h"

namespace vecext::hnsw {

namespace {

class BoundedNodes final : public candidates::CandidateSource {
public:
	BoundedNodes(IndexSearch *search, float range)
		: search_(search), reader_(search->reader), range_(range), cutoff_(range)
	{
		prepare_source(search);
		search->found.init(arena);
		bounds_.init(arena, 0);
	}

	candidates::BatchEnd next_batch(const candidates::Demand &demand,
									ArenaVector<candidates::Candidate> &batch) override
	{
		constexpr uint64 kLeastNodes = 8;
		if (!std::exchange(has_begun_, true) && !begin(demand.k, batch))
			return {.quota = 0, .stop = candidates::Stop::kIncomplete};
		for (const uint64 end = read_ + std::max(kLeastNodes, read_ / 8); read_ < end && !bounds_.empty(); read_++) {
			std::ranges::pop_heap(bounds_, std::greater(), &packed::RowBound::least);
			read_node(bounds_.back().node, batch);
			bounds_.pop_back();
		}
		publish_counters(search_, search_->layer.counters);
		if (!bounds_.empty())
			return {.horizon = {bounds_[0].least - bound_tolerance(reader_)}};
		if (cutoff_ < range_)
			return {.horizon = {cutoff_ - bound_tolerance(reader_)}, .stop = candidates::Stop::kIncomplete};
		/* Only the table has the rows without a distance, which come last. */
		return {.stop =
					search_->meta.state.unindexed == 0 ? candidates::Stop::kComplete : candidates::Stop::kIncomplete};
	}

	/* A row whose distance is no number keeps its rank. */
	bool refine(candidates::Candidate &candidate) override
	{
		return measure_in_table(search_, candidate) || candidate.rank != search_->table->order.of_null().rank;
	}

private:
	/* Pending rows come before the graph, because a row that is merged meanwhile is found there. */
	bool begin(uint64 k, ArenaVector<candidates::Candidate> &batch)
	{
		constexpr uint32 kAtOnce = 16384;
		add_pending(search_->found, read_pending(search_, search_->meta.state, PendingEffort::kAll, 1), {}, {});
		for (const FoundRow &row : search_->found.rows)
			add(row.row, index_distance(search_->query, row.distance, row.norm, row.rounding_error), batch);
		const SharedCopy *copy = open_copy(reader_.index, *reader_.handle, true).copy;
		CopyBounds query;
		if (copy == nullptr || copy->graph.shape.lean || !query.prepare(*search_, copy->graph))
			return false;
		const uint32 end = copy->graph.state->highest + 1;
		const uint64 room = std::max<uint64>(Size{1024} * work_mem / (4 * sizeof(packed::RowBound)), 4 * k);
		auto *buffer = arena.allocate<packed::RowBound>(std::min(kAtOnce, end));
		for (uint32 first = 1; first < end; first += kAtOnce) {
			CHECK_FOR_INTERRUPTS();
			const std::span<packed::RowBound> part(buffer, std::min(kAtOnce, end - first));
			if (!query.of_records(copy->graph, first, part) || !copy->ref.is_current())
				return false;
			search_->layer.counters.estimates += part.size();
			keep_nearest(part, room);
		}
		std::ranges::make_heap(bounds_, std::greater(), &packed::RowBound::least);
		search_->way = GraphWay::kCopy;
		return true;
	}

	void keep_nearest(std::span<const packed::RowBound> part, uint64 room)
	{
		for (const packed::RowBound &bound : part)
			if (bound.node != kNoNode && !(bound.least > cutoff_))
				bounds_.push_back({std::isnan(bound.least) ? -kNoRange : bound.least, bound.node});
		if (bounds_.size() < 2 * room)
			return;
		std::ranges::nth_element(bounds_, bounds_.begin() + room, {}, &packed::RowBound::least);
		cutoff_ = std::nextafter(bounds_[room].least, -kNoRange);
		bounds_.resize(room);
	}

	void read_node(uint32 node, ArenaVector<candidates::Candidate> &batch)
	{
		CHECK_FOR_INTERRUPTS();
		NodeHeader header = {};
		IndexDistance distance = {};
		if (!measure_node(search_, node, &header, &distance))
			return;
		search_->layer.counters.nodes_visited++;
		search_->layer.counters.exact_distances++;
		for (int i = 0; i < header.row_count; i++)
			if (is_wanted(reader_, header, i, search_->found.pending_keys))
				add(header.rows[i], distance, batch);
	}

	void add(const RowId &row, IndexDistance distance, ArenaVector<candidates::Candidate> &batch) const
	{
		candidates::Candidate candidate = {.tid = tid_of(row)};
		set_interval(search_, distance, candidate);
		if (distance.lower <= range_ && search_->table->may_pass(candidate.tid))
			batch.push_back(candidate);
	}

	IndexSearch *search_;
	IndexReader &reader_;
	float range_;
	float cutoff_;                         /* nodes with a greater bound were not kept */
	ArenaVector<packed::RowBound> bounds_; /* a min-heap of the nodes that are not read yet */
	uint64 read_ = 0;
	bool has_begun_ = false;
};

} /* namespace */

bool can_bound_nodes(const IndexSearch *search)
{
	return (orders_by_index_values(search->reader) || bounds_examples(search->reader)) && can_bound_in_copy(search);
}

candidates::CandidateSource *open_bounded_nodes(IndexSearch *search, float range)
{
	return candidates::create<BoundedNodes>(search, range);
}

} /* namespace vecext::hnsw */
