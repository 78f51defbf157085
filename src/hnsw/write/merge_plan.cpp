/*
 * merge_plan.cpp: see merge_plan.h.
 */
#include <tuple>

#include "hnsw/write/merge_plan.h"

extern "C" {
#include "common/hashfn.h"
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

Value value_of_entry(PageGraph &graph, const PendingEntry &entry)
{
	return {graph.read_value({entry.value_block, entry.value_item}, &entry.row), entry.norm};
}

uint64 hash_of_value(const IndexHandle &handle, const Value &value)
{
	const auto *bytes = static_cast<const uint8 *>(value.data);
	return hash_bytes_extended(bytes, static_cast<int>(handle.value_bytes(bytes)), 0);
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
	MemoryContext listing = AllocSetContextCreate(CurrentMemoryContext, "hnsw plan members", ALLOCSET_DEFAULT_SIZES);
	ArenaVector<Member> members;
	members.init(pg::context_arena(listing), entries.size());
	if (!self->list_nodes(graph, giving_way, members) || !list_entries(graph, entries, giving_way, members))
		return nullptr;
	self->number_rows(members, entries.size());
	MemoryContextDelete(listing);
	self->space_ = graph.handle().space;
	self->space_.centre = centre_for(graph, entries);
	batch::PlanOptions options = plan_options(graph.handle(), pg::maintenance_threads());
	options.space = &self->space_;
	/* The metapage may have counted too few nodes. */
	const uint64 rows = self->nodes_.size();
	if (self->old_nodes_ == 0 || rows > options.most_rows() || !self->plan_.init(options, rows).is_ok() ||
		!self->read_values(graph, entries, giving_way))
		return nullptr;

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

/* A missing value means damage, which the ordinary merge reports. */
bool MergePlan::list_nodes(PageGraph &graph, GivingWay &giving_way, ArenaVector<Member> &members)
{
	facts_.init(pg::context_arena(CurrentMemoryContext), 0);
	format_ = &graph.handle().format;
	NodeSource source(graph, nullptr);
	const BlockNumber end = RelationGetNumberOfBlocks(graph.index());
	const auto list_node = [&](uint32 node, ConstNodeRecord record) {
		if (record.header().level != 0 || record.header().state != NodeState::kLive)
			return true;
		const Value value = source.value(record);
		if (value.data == nullptr)
			return false;
		members.push_back({hash_of_value(graph.handle(), value), node, 0, false});
		for (const uint32 neighbour : std::span(record.ids(), record.header().slots_used))
			if (neighbour != kNoNode && block_of(*format_, neighbour) < end) {
				edges_to(neighbour)++;
				members.back().edges++;
			}
		return true;
	};
	for (BlockNumber block = kMetaBlock + 1; block < end; block++)
		if (giving_way.is_time() || !source.all_in_block(block, list_node))
			return false;
	return true;
}

bool MergePlan::list_entries(PageGraph &graph, std::span<const PendingEntry> entries, GivingWay &giving_way,
							 ArenaVector<Member> &members)
{
	for (uint32 entry = 0; entry < entries.size(); entry++) {
		const Value value = value_of_entry(graph, entries[entry]);
		if (value.data == nullptr || giving_way.is_time())
			return false;
		members.push_back({hash_of_value(graph.handle(), value), entry, 0, true});
	}
	return true;
}

/* Each value gets one row: the head of its twins (twins.h), which has the most edges, or else its first entry. Further
 * ones would crowd out the other candidates of the rows near them. A collision of hashes only costs an ordinary
 * insertion, or one candidate. */
void MergePlan::number_rows(std::span<Member> members, size_t entries)
{
	std::ranges::sort(members, {}, [](const Member &member) {
		return std::tuple(member.hash, member.is_entry, -member.edges, member.id);
	});
	members = members.first(members.size() - std::ranges::unique(members, {}, &Member::hash).size());
	CHECK_FOR_INTERRUPTS();
	std::ranges::sort(members, {}, [](const Member &member) { return std::pair(member.is_entry, member.id); });
	nodes_.init(pg::context_arena(CurrentMemoryContext), members.size());
	rows_ = {pg::context_arena(CurrentMemoryContext).allocate<uint32>(entries), entries};
	std::ranges::fill(rows_, kNoNode);
	for (const Member &member : members) {
		(member.is_entry ? rows_[member.id] : facts_of(member.id).row) = nodes_.size();
		nodes_.push_back(member.is_entry ? kNoNode : member.id);
		old_nodes_ += member.is_entry ? 0 : 1;
	}
}

bool MergePlan::read_values(PageGraph &graph, std::span<const PendingEntry> entries, GivingWay &giving_way)
{
	const auto set_row = [&](uint32 row, const Value &value) {
		if (value.data != nullptr)
			plan_.set_row(row, value);
		return value.data != nullptr && !giving_way.is_time();
	};
	NodeSource source(graph, nullptr);
	for (uint32 row = 0; row < old_nodes_; row++)
		if (!set_row(row, source.value(source.read(nodes_[row]))))
			return false;
	for (uint32 entry = 0; entry < entries.size(); entry++)
		if (rows_[entry] != kNoNode && !set_row(rows_[entry], value_of_entry(graph, entries[entry])))
			return false;
	return true;
}

uint32 MergePlan::neighbours_of(uint32 entry, uint32 *nodes) const
{
	if (rows_[entry] == kNoNode)
		return 0;
	const std::span<const uint32> rows = plan_.chosen(rows_[entry]);
	std::ranges::transform(rows, nodes, [&](uint32 row) { return nodes_[row]; });
	return rows.size();
}

void MergePlan::note_node(uint32 entry, uint32 node)
{
	nodes_[facts_of(node).row = rows_[entry]] = node;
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
