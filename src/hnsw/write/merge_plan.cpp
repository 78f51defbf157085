/*
 * merge_plan.cpp: see merge_plan.h.
 */
#include "hnsw/write/merge_plan.h"

extern "C" {
#include "utils/timestamp.h"
}

#include "hnsw/copy/node_source.h"
#include "hnsw/pages/indexed_value.h"
#include "hnsw/pages/options.h"
#include "hnsw/pages/pending.h"
#include "hnsw/write/pace.h"
#include "hnsw/write/recentre.h"
#include "pg/core_threads.h"
#include "vecext/hnsw/select.h"
#include "workers/process.h"

namespace vecext::hnsw {

namespace {

batch::PlanOptions plan_options(const IndexHandle &handle, int threads)
{
	const NodeLayout &layout = handle.layouts[0];
	/* The rest is for the lists of nodes, entries and edges. */
	const size_t memory = static_cast<size_t>(maintenance_work_mem) * 1024 / 8 * 7;
	return {&handle.space, candidates_for(layout, handle.format.m, handle.format.ef_construction),
			neighbours_at_first(layout, handle.format.m), threads, memory};
}

/* The index gets a new centre only after the merge. Rows that are rounded around a far one would get poor edges. */
const float *centre_for(PageGraph &graph, std::span<const PendingEntry> entries)
{
	constexpr size_t kMostRows = 256;
	const IndexHandle &handle = graph.handle();
	const size_t dims = handle.format.dims, wanted = std::min(entries.size(), kMostRows);
	auto *rows = static_cast<float *>(palloc(sizeof(float) * dims * wanted)), *end = rows;
	for (size_t i = 0; i < wanted; i++) {
		const PendingEntry &entry = entries[i * entries.size() / wanted];
		if (const void *value = graph.read_value({entry.value_block, entry.value_item}, &entry.row)) {
			const float scale = handle.metric() == Metric::kCosine ? 1 / entry.norm : 1;
			kernels().scale_f32(widened(handle.format, value, end), scale, end, dims);
			end += dims;
		}
	}
	return fitting_centre({rows, end}, {handle.space.centre, dims});
}

} /* namespace */

bool GivingWay::is_time()
{
	constexpr int kMillisecondsPerLook = 200;
	CHECK_FOR_INTERRUPTS();
	if (index_ != nullptr && !is_time_ && GetCurrentTimestamp() >= next_look_) {
		is_time_ = workers::should_give_way() || make_way_if_starved(index_);
		next_look_ = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), kMillisecondsPerLook);
	}
	return is_time_;
}

/* With pending_limit = 0, inserts would wait for the whole merge. */
uint64 rows_worth_a_plan(Relation index, const MetaPage &meta, const IndexHandle &handle, uint64 pending)
{
	constexpr uint64 kFewestRows = 4096, kMostRows = uint64{1} << 20, kMostNodesPerRow = 3, kMostBlocksPerRow = 16;
	const uint64 nodes = meta.state.node_count;
	const uint64 fewest = Max(TEST_SETTING("fewest_planned_rows", kFewestRows), nodes / kMostNodesPerRow);
	if (pending < fewest || !(handle.coded() || (handle.compact() && handle.has_space())) ||
		meta.format.exact_in_heap() || meta.state.deleted_count > 0 || option_pending_limit(index, true) == 0)
		return 0;
	const uint64 room = plan_options(handle, 1).most_rows();
	const uint64 rows = std::min({pending, room - Min(room, nodes), kMostRows});
	return rows >= fewest && RelationGetNumberOfBlocks(index) <= rows * kMostBlocksPerRow ? rows : 0;
}

MergePlan *MergePlan::make(PageGraph &graph, std::span<const PendingEntry> entries, GivingWay &giving_way)
{
	auto *self = new (palloc(sizeof(MergePlan))) MergePlan();
	self->at_end_ = {[](void *plan) { static_cast<MergePlan *>(plan)->~MergePlan(); }, self, nullptr};
	MemoryContextRegisterResetCallback(CurrentMemoryContext, &self->at_end_);
	if (!self->list_nodes(graph, giving_way))
		return nullptr;
	self->space_ = graph.handle().space;
	self->space_.centre = centre_for(graph, entries);
	batch::PlanOptions options = plan_options(graph.handle(), pg::maintenance_threads());
	options.space = &self->space_;
	/* The metapage may have counted too few nodes. */
	const uint64 rows = self->old_nodes_ + entries.size();
	if (self->old_nodes_ == 0 || rows > options.most_rows() || !self->plan_.init(options, rows).is_ok() ||
		!self->read_values(graph, entries, giving_way))
		return nullptr;
	self->nodes_.resize(rows);

	struct Watch {
		GivingWay &giving_way;
		TimestampTz next_look;
		ErrorData *error;
	} watch = {giving_way, 0, nullptr};
	const auto is_pending = [](void *context) {
		return InterruptPending || GetCurrentTimestamp() >= static_cast<Watch *>(context)->next_look;
	};
	const auto process = [](void *context) {
		constexpr int kMillisecondsPerPause = 200;
		auto &watched = *static_cast<Watch *>(context);
		bool ends = true;
		watched.error = pg::catch_error([&] { ends = watched.giving_way.is_time(); });
		watched.next_look = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), kMillisecondsPerPause);
		return ends;
	};
	const bool chosen = self->plan_.choose(self->old_nodes_, {is_pending, process, &watch}).is_ok();
	if (watch.error != nullptr)
		ReThrowError(watch.error);
	return chosen ? self : nullptr;
}

bool MergePlan::list_nodes(PageGraph &graph, GivingWay &giving_way)
{
	nodes_.init(pg::context_arena(CurrentMemoryContext), 0);
	facts_.init(pg::context_arena(CurrentMemoryContext), 0);
	format_ = &graph.handle().format;
	NodeSource source(graph, nullptr);
	for (BlockNumber block = kMetaBlock + 1, end = RelationGetNumberOfBlocks(graph.index()); block < end; block++) {
		if (giving_way.is_time())
			return false;
		source.all_in_block(block, [&](uint32 node, ConstNodeRecord record) {
			if (record.header().level != 0 || record.header().state != NodeState::kLive)
				return true;
			facts_of(node).row = nodes_.size();
			nodes_.push_back(node);
			for (const uint32 neighbour : std::span(record.ids(), record.header().slots_used))
				if (neighbour != kNoNode && block_of(*format_, neighbour) < end)
					edges_to(neighbour)++;
			return true;
		});
	}
	old_nodes_ = nodes_.size();
	return true;
}

/* A missing value means damage, which the ordinary merge reports. */
bool MergePlan::read_values(PageGraph &graph, std::span<const PendingEntry> entries, GivingWay &giving_way)
{
	NodeSource source(graph, nullptr);
	for (uint32 row = 0; row < old_nodes_ + entries.size(); row++) {
		Value value = {};
		if (row < old_nodes_) {
			value = source.value(source.read(nodes_[row]));
		} else {
			const PendingEntry &entry = entries[row - old_nodes_];
			value = {graph.read_value({entry.value_block, entry.value_item}, &entry.row), entry.norm};
		}
		if (value.data == nullptr || giving_way.is_time())
			return false;
		plan_.set_row(row, value);
	}
	return true;
}

uint32 MergePlan::neighbours_of(uint32 entry, uint32 *nodes) const
{
	const std::span<const uint32> rows = plan_.chosen(old_nodes_ + entry);
	std::ranges::transform(rows, nodes, [&](uint32 row) { return nodes_[row]; });
	return rows.size();
}

void MergePlan::note_node(uint32 entry, uint32 node)
{
	nodes_[facts_of(node).row = old_nodes_ + entry] = node;
}

std::span<uint32> MergePlan::select(uint32 node, std::span<uint32> list, uint32 limit)
{
	for (uint32 &other : list)
		other = facts_of(other).row;
	list = list.first(plan_.select(facts_of(node).row, list, limit));
	if (list.empty())
		ereport(ERROR, (errcode(ERRCODE_OUT_OF_MEMORY), errmsg("out of memory")));
	for (uint32 &other : list)
		other = nodes_[other];
	return list;
}

MergePlan::NodeFacts &MergePlan::facts_of(uint32 node)
{
	const BlockNumber block = block_of(*format_, node);
	while (facts_.size() <= block)
		facts_.push_back(nullptr);
	if (facts_[block] == nullptr) {
		const size_t slots = node_id(*format_, 1, 0);
		facts_[block] = pg::context_arena(GetMemoryChunkContext(this)).allocate<NodeFacts>(slots);
		std::fill_n(facts_[block], slots, NodeFacts{kNoNode, 0});
	}
	return facts_[block][slot_of(*format_, node)];
}

} /* namespace vecext::hnsw */
