/*
 * all_nodes.cpp: see all_nodes.h.
 */
#include <algorithm>

#include "hnsw/search/all_nodes.h"

#include "hnsw/search/collect_rows.h"
#include "hnsw/search/copy_bounds.h"

namespace vecext::hnsw {

namespace {

constexpr uint64 kPagesPerNode = 8; /* beyond this an index counts as mostly empty */

/* Asks selects(record) about the records of each page under one lock. Then calls read(ids) with no page locked.
 * False if that has returned false, which ends it. */
template <class Selects, class Read>
bool for_each_page(IndexReader &reader, BufferAccessStrategy ring, Selects selects, Read read)
{
	const IndexFormat &format = reader.handle->format;
	const BlockNumber blocks = RelationGetNumberOfBlocks(reader.index);
	uint32 ids[kMostSlotsOfPage];
	for (BlockNumber block = kMetaBlock + 1; block < blocks; block++) {
		CHECK_FOR_INTERRUPTS();
		if (ring != nullptr && block + kReadAhead < blocks)
			PrefetchBuffer(reader.index, MAIN_FORKNUM, block + kReadAhead);
		const Buffer buffer = ring != nullptr ? ReadBufferExtended(reader.index, MAIN_FORKNUM, block, RBM_NORMAL, ring)
											  : reader.graph.read(block);
		LockBuffer(buffer, BUFFER_LOCK_SHARE);
		Page page = BufferGetPage(buffer);
		const uint32 slots = is_page_of_kind(page, PageKind::kNode) ? format.slots_per_page[0] : 0;
		uint32 count = 0;
		for (uint32 slot = 0; slot < slots; slot++) {
			const uint32 id = node_id(format, block, slot);
			const ConstNodeRecord record = reader.graph.locate(page, id);
			if (record.bytes != nullptr && selects(record))
				ids[count++] = id;
		}
		LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
		const bool goes_on = read(std::span<const uint32>(ids, count));
		ReleaseBuffer(buffer); /* a second pin within the first leaves the buffer to the ring */
		if (!goes_on)
			return false;
	}
	return true;
}

/* It tests only the rows that can be among the k nearest so far, so its memory does not grow with the graph. */
class AllNodes final : public candidates::CandidateSource {
public:
	AllNodes(IndexSearch *search, uint32 k, float range)
		: search_(search), reader_(search->reader), k_(k), horizon_(range)
	{
		prepare_source(search);
		search->found.init(arena);
		uppers_.init(arena, 0);
	}

	candidates::BatchEnd next_batch(const candidates::Demand &, ArenaVector<candidates::Candidate> &batch) override
	{
		batch_ = &batch;
		/* Before the graph: a row that is merged meanwhile is found there. */
		add_pending(search_->found, read_pending(search_, search_->meta.state, PendingEffort::kAll, 1), {}, {});
		for (const FoundRow &row : search_->found.rows)
			offer(row.row, index_distance(search_->query, row.distance, row.norm, row.rounding_error));
		read_pages();
		SearchCounters &counters = search_->layer.counters;
		counters.exact_distances = counters.nodes_visited;
		publish_counters(search_, counters);
		/* Only the table has the rows without a distance, which come last. */
		const bool is_complete = uppers_.size() < k_ && search_->meta.state.unindexed == 0;
		return {.quota = k_, .stop = is_complete ? candidates::Stop::kComplete : candidates::Stop::kIncomplete};
	}

	bool refine(candidates::Candidate &candidate) override { return measure_in_table(search_, candidate); }

private:
	void read_pages()
	{
		const PreparedQuery &query = search_->query;
		const auto may_be_near = [&](ConstNodeRecord record) {
			if (record.header().state != NodeState::kLive)
				return false;
			if (reader_.handle->format.values_apart() ||
				query.core.exact({record.value(), record.header().norm}) <= horizon_ + query.by_operator.margin)
				return true;
			search_->layer.counters.nodes_visited++;
			return false;
		};
		for_each_page(reader_, nullptr, may_be_near, [&](std::span<const uint32> ids) {
			for (const uint32 node : ids)
				read_node(node);
			return true;
		});
	}

	void read_node(uint32 node)
	{
		CHECK_FOR_INTERRUPTS();
		NodeHeader header = {};
		IndexDistance distance = {};
		if (!measure_node(search_, node, &header, &distance))
			return;
		search_->layer.counters.nodes_visited++;
		for (int i = 0; i < header.row_count; i++)
			if (is_wanted(reader_, header, i, search_->found.pending_keys))
				offer(header.rows[i], distance);
	}

	void offer(const RowId &row, IndexDistance distance)
	{
		candidates::Candidate candidate = {.tid = tid_of(row), .has_passed = true};
		if (!(distance.lower <= horizon_) || search_->table->test(candidate.tid, false) != candidates::Verdict::kPasses)
			return;
		if (!set_interval(search_, distance, candidate))
			measure_in_table(search_, candidate);
		keep(candidate);
	}

	void keep(const candidates::Candidate &candidate)
	{
		if (uppers_.size() == k_ && candidate.lower >= uppers_[0])
			return;
		batch_->push_back(candidate);
		uppers_.push_back(candidate.upper_bound().value);
		std::ranges::push_heap(uppers_);
		if (uppers_.size() > k_) {
			std::ranges::pop_heap(uppers_);
			uppers_.pop_back();
		}
		if (uppers_.size() < k_)
			return;
		horizon_ = std::min(horizon_, static_cast<float>(uppers_[0]) + bound_tolerance(reader_));
		if (batch_->size() / 2 > std::max(k_, kept_)) {
			const auto beyond =
				std::ranges::remove_if(*batch_, [&](const auto &row) { return row.lower > uppers_[0]; });
			kept_ = batch_->size() - beyond.size();
			batch_->resize(kept_);
		}
	}

	IndexSearch *search_;
	IndexReader &reader_;
	uint32 k_;
	float horizon_;              /* no row with a greater bound is needed */
	ArenaVector<double> uppers_; /* a max-heap of the k least upper bounds */
	ArenaVector<candidates::Candidate> *batch_ = nullptr;
	uint32 kept_ = 0; /* of the batch, when it was last cut */
};

} /* namespace */

/* The table is slower than pages if its vectors lie in TOAST, or if other columns make it larger. */
candidates::CandidateSource *open_all_nodes(IndexSearch *search, uint32 k, float range)
{
	const IndexReader &reader = search->reader;
	if (!orders_by_index_values(reader) && !bounds_examples(reader))
		return nullptr;
	if (reader.handle->element() == ElementType::kSparse ||
		!(has_toasted_values(reader) ||
		  RelationGetNumberOfBlocks(reader.index) < RelationGetNumberOfBlocks(search->table->relation)))
		return nullptr;
	return candidates::create<AllNodes>(search, k, range);
}

void sweep(IndexSearch *search, float within)
{
	IndexReader &reader = search->reader;
	if (current_entry_point(reader, search->query) == kNoNode)
		return;
	const ArenaVector<uint64> known = known_rows(search->found);
	const auto has_news = [&](ConstNodeRecord record) {
		for (int i = 0; record.header().state == NodeState::kLive && i < record.header().row_count; i++)
			if (is_wanted(reader, record.header(), i, known))
				return true;
		return false;
	};
	const auto collect = [&](uint32 id, const NodeHeader &header, float distance, const void *value) {
		if (const float bound = bound_of(reader, search->query, search->progress, distance, value); !(bound > within))
			add_rows(search, known, id, header, {distance, bound});
	};
	BufferAccessStrategy ring = GetAccessStrategy(BAS_BULKREAD);
	for_each_page(reader, ring, has_news, [&](std::span<const uint32> ids) {
		score_nodes(reader.graph, search->query.core, search->layer.counters, ids.data(), ids.size(), collect);
		return true;
	});
	FreeAccessStrategy(ring);
}

bool visit_live_nodes(IndexReader &reader, VisitNodes visit, void *state)
{
	const auto is_live = [](ConstNodeRecord record) { return record.header().state == NodeState::kLive; };
	BufferAccessStrategy ring = GetAccessStrategy(BAS_BULKREAD);
	const bool has_ended =
		for_each_page(reader, ring, is_live, [&](std::span<const uint32> ids) { return visit(state, ids); });
	FreeAccessStrategy(ring);
	return has_ended;
}

bool sweep_pays(const IndexSearch *search)
{
	return RelationGetNumberOfBlocks(search->reader.index) <= kPagesPerNode * search->progress.tuples_visited;
}

bool has_met_all_rows(IndexSearch *search, uint64 nodes)
{
	constexpr uint64 kFewPages = 256;
	IndexReader &reader = search->reader;
	const IndexState state = read_meta(reader.index).state;
	if (state.unindexed != 0 || reader.by_cosine || nodes < state.node_count + state.deleted_count)
		return false;
	if (state.entry_point == kNoNode)
		return true;
	/* Those counts lack old direct inserts and merges that did not end, so only the pages can confirm it. If most of them
	 * are empty, reading the table costs less. */
	if (RelationGetNumberOfBlocks(reader.index) >
		kFewPages + kPagesPerNode * nodes + RelationGetNumberOfBlocks(search->table->relation))
		return false;
	uint64 stored = 0;
	const auto is_node = [](ConstNodeRecord record) { return record.header().state != NodeState::kFree; };
	for_each_page(reader, nullptr, is_node, [&](std::span<const uint32> ids) {
		stored += ids.size();
		return true;
	});
	return stored <= nodes;
}

} /* namespace vecext::hnsw */
