/*
 * exhaustive.cpp: see exhaustive.h.
 */
#include <algorithm>
#include <limits>

#include "hnsw/search/exhaustive.h"

#include "hnsw/search/collect_rows.h"
#include "hnsw/search/copy_bounds.h"

namespace vecext::hnsw {

namespace {

class ExhaustiveSearch {
public:
	ExhaustiveSearch(IndexSearch *search, const NearRows &near) : search_(search), reader_(search->reader), near_(near)
	{
	}

	/* Before the graph: a row that is merged meanwhile is found there. */
	void read_pending(const MetaPage &meta)
	{
		const PendingWants wants = {PendingEffort::kAll, 1, false, reader_.ignore_killed};
		PendingScan *scan = collect_pending(reader_.graph, meta.state, search_->query.core, search_->query.projection,
											wants, &search_->pending_counters);
		ArenaVector<PendingResult> rows;
		rows.init(arena_, 0);
		score_pending(scan, nullptr, 0, &rows);
		std::ranges::sort(rows, {}, [](const PendingResult &row) { return row_key(row.row); });
		pending_.init(arena_, rows.size());
		for (const PendingResult &row : rows)
			if (pending_.empty() || pending_.back() != row_key(row.row)) {
				pending_.push_back(row_key(row.row));
				offer(row.row, index_distance(search_->query, row.distance, row.norm, row.rounding_error));
			}
	}

	bool read_copy()
	{
		constexpr uint32 kAtOnce = 16384;
		const SharedCopy *copy = open_copy(reader_.index, *reader_.handle, true).copy;
		CopyBounds query;
		if (copy == nullptr || copy->graph.shape.lean || !query.prepare(*search_, copy->graph))
			return false;
		const EntryRef source = copy->ref;
		const uint32 end = copy->graph.state->highest + 1;
		auto *bounds = arena_.allocate<packed::RowBound>(Min(kAtOnce, end));
		for (uint32 first = 1; first < end; first += kAtOnce) {
			CHECK_FOR_INTERRUPTS();
			const std::span<packed::RowBound> part(bounds, Min(kAtOnce, end - first));
			copy = find_copy(source); /* the filter may have run any code */
			if (copy == nullptr || !query.of_records(copy->graph, first, part) || !source.is_current())
				return false;
			search_->layer.counters.estimates += part.size();
			read_nearest(part);
		}
		return true;
	}

	void read_pages()
	{
		const BlockNumber blocks = RelationGetNumberOfBlocks(reader_.index);
		uint32 nodes[kMostSlotsOfPage];
		for (BlockNumber block = kMetaBlock + 1; block < blocks; block++) {
			CHECK_FOR_INTERRUPTS();
			for (const uint32 node : std::span(nodes, find_near_nodes(block, nodes)))
				read_node(node);
		}
	}

private:
	void offer(const RowId &row, IndexDistance distance)
	{
		if (distance.least <= horizon_)
			horizon_ = near_.take(near_.state, row, distance);
	}

	/* Under one lock, it rules out the nodes whose records hold a value beyond the horizon. */
	uint32 find_near_nodes(BlockNumber block, uint32 *nodes)
	{
		const IndexFormat &format = reader_.handle->format;
		const Buffer buffer = reader_.graph.read(block);
		LockBuffer(buffer, BUFFER_LOCK_SHARE);
		Page page = BufferGetPage(buffer);
		const uint32 slots = is_page_of_kind(page, PageKind::kNode) ? format.slots_per_page[0] : 0;
		const float reach = horizon_ + search_->query.by_operator.margin;
		uint32 count = 0;
		for (uint32 slot = 0; slot < slots; slot++) {
			const uint32 node = node_id(format, block, slot);
			const ConstNodeRecord record = reader_.graph.locate(page, node);
			if (record.bytes == nullptr || record.header().state != NodeState::kLive)
				continue;
			if (format.values_apart() || search_->query.core.exact({record.value(), record.header().norm}) <= reach)
				nodes[count++] = node;
			else
				search_->layer.counters.nodes_visited++;
		}
		UnlockReleaseBuffer(buffer);
		return count;
	}

	void read_nearest(std::span<packed::RowBound> bounds)
	{
		const auto is_too_far = [&](const packed::RowBound &bound) {
			return bound.node == kNoNode || bound.least > horizon_;
		};
		const auto is_later = [](const packed::RowBound &a, const packed::RowBound &b) { return a.least > b.least; };
		auto end = std::remove_if(bounds.begin(), bounds.end(), is_too_far);
		std::make_heap(bounds.begin(), end, is_later);
		for (; end != bounds.begin() && !is_too_far(bounds[0]); std::pop_heap(bounds.begin(), end--, is_later))
			read_node(bounds[0].node);
	}

	void read_node(uint32 node)
	{
		CHECK_FOR_INTERRUPTS();
		NodeHeader header;
		IndexDistance distance = {};
		if (!measure_node(reader_, search_->query, node, &header, &distance))
			return;
		search_->layer.counters.nodes_visited++;
		for (int i = 0; i < header.row_count; i++)
			if (is_wanted(reader_, header, i, pending_))
				offer(header.rows[i], distance);
	}

	IndexSearch *search_;
	IndexReader &reader_;
	NearRows near_;
	Arena arena_ = pg::context_arena(CurrentMemoryContext);
	ArenaVector<uint64> pending_; /* sorted */
	float horizon_ = std::numeric_limits<float>::infinity();
};

} /* namespace */

bool search_exhaustively(IndexSearch *search, const MetaPage &meta, bool in_copy, const NearRows &near)
{
	ExhaustiveSearch all(search, near);
	all.read_pending(meta);
	if (in_copy)
		return all.read_copy();
	all.read_pages();
	return true;
}

} /* namespace vecext::hnsw */
