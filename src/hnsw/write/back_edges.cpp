/*
 * back_edges.cpp: see back_edges.h.
 */
#include "hnsw/write/back_edges.h"

#include "hnsw/write/graph_insert.h"
#include "pages/inspect.h"
#include "pg/injection.h"
#include "vecext/hnsw/select.h"

namespace vecext::hnsw {

namespace {

/* Calls f for each stretch of items with equal keys. */
template <class T, class Key, class F> void for_each_group(std::span<T> items, Key key, F f)
{
	for (auto first = items.begin(), end = first; first < items.end(); first = end) {
		end = std::find_if(first, items.end(), [&](const T &item) { return key(item) != key(*first); });
		f(std::span(first, end));
		CHECK_FOR_INTERRUPTS();
	}
}

} /* namespace */

BackEdgeBatch::BackEdgeBatch(EdgeWriter &writer, MergePlan &plan)
	: writer_(writer), plan_(plan), image_(static_cast<char *>(palloc(BLCKSZ)))
{
	for (ArenaVector<uint32> *ids : {&nodes_, &list_, &reached_})
		ids->init(pg::context_arena(CurrentMemoryContext), 0);
	edges_.init(pg::context_arena(CurrentMemoryContext), 0);
}

void BackEdgeBatch::add(uint32 node, std::span<const uint32> neighbours)
{
	for (const uint32 neighbour : neighbours) {
		edges_.push_back({neighbour, node});
		plan_.edges_to(neighbour)++;
	}
	nodes_.push_back(node);
}

void BackEdgeBatch::write()
{
	const IndexFormat &format = writer_.graph().handle().format;
	std::ranges::sort(edges_, {}, [](const Edge &edge) { return uint64{edge.from} << 32 | edge.to; });
	const auto block_of_edge = [&](const Edge &edge) { return block_of(format, edge.from); };
	for_each_group(std::span<Edge>(edges_), block_of_edge, [&](std::span<Edge> edges) { write_page(edges); });
	std::ranges::sort(reached_);
	for (const uint32 node : nodes_)
		if (!std::ranges::binary_search(reached_, node))
			relink(writer_, node);
	reached_.clear();
	nodes_.clear();
	edges_.clear();
}

/* The edges begin on one page. They are made in an image of it, because their codes need other pages. Only the
 * lists are copied back, since scans may have set hints meanwhile. */
void BackEdgeBatch::write_page(std::span<const Edge> edges)
{
	PageGraph &graph = writer_.graph();
	const IndexHandle &handle = graph.handle();
	const auto record_of = [&](Page page, uint32 id) {
		return NodeRecord{reinterpret_cast<uint8 *>(header_at(page, handle.format, 0, slot_of(handle.format, id))),
						  &handle.layouts[0]};
	};
	const BlockNumber block = block_of(handle.format, edges[0].from);
	pages::copy_page(graph.index(), block, nullptr, image_);
	const auto owner = [](const Edge &edge) { return edge.from; };
	for_each_group(edges, owner, [&](std::span<const Edge> own) { extend_list(record_of(image_, own[0].from), own); });
	PAUSE_POINT("back edges");
	const Buffer buffer = lock_for_change(graph.index(), block);
	PageChange change(graph.index(), false);
	Page page = change.edit(buffer);
	for (const Edge &edge : edges) {
		const NodeRecord from = record_of(image_, edge.from), to = record_of(page, edge.from);
		memcpy(to.ids(), from.ids(), to.layout->value_offset - to.layout->ids_offset);
		to.header().slots_used = from.header().slots_used;
	}
	change.finish();
	UnlockReleaseBuffer(buffer);
}

/* The edges begin at the record's node. */
void BackEdgeBatch::extend_list(const NodeRecord &record, std::span<const Edge> edges)
{
	const ConstNodeRecord reading = {record.bytes, record.layout};
	const std::span used(record.ids(), record.header().slots_used);
	const size_t room = record.layout->slots - used.size() + std::ranges::count(used, kNoNode);
	list_.clear();
	for (const Edge &edge : edges)
		list_.push_back(edge.to);
	if (NodeHeader header = {}; record.layout->coded())
		writer_.search().begin_at(edges[0].from, &header);
	for (const uint32 to : edges.size() <= room ? std::span<const uint32>(list_) : choose_anew(edges[0].from, record)) {
		const int slot = free_slot(reading);
		if (slot < 0 || find_edge(reading, to) >= 0)
			continue;
		writer_.set_edge(record, slot, writer_.search().end_of_edge(to));
		plan_.edges_to(to)++;
		reached_.push_back(to);
	}
}

/* Chooses among list_ and the record's neighbours, and clears the edges of those that lose. A node keeps its last
 * few edges. One would not do, because ordinary insertions also drop some. */
std::span<const uint32> BackEdgeBatch::choose_anew(uint32 owner, const NodeRecord &record)
{
	constexpr uint32 kFewEdges = 2;
	const std::span used(record.ids(), record.header().slots_used);
	for (const uint32 id : used)
		if (id != kNoNode && plan_.knows(id))
			list_.push_back(id);
	const std::span<const uint32> chosen = plan_.select(owner, list_, record.layout->slots - kSlotsLeftFree);
	for (uint32 slot = 0; slot < used.size(); slot++) {
		const uint32 id = used[slot];
		if (id != kNoNode && plan_.knows(id) && plan_.edges_to(id) > kFewEdges && std::ranges::count(chosen, id) == 0) {
			plan_.edges_to(id)--;
			clear_edge(record, slot);
		}
	}
	return chosen;
}

} /* namespace vecext::hnsw */
