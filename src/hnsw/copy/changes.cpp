/*
 * changes.cpp: see changes.h.
 */
#include "hnsw/copy/changes.h"

#include "vecext/packed/writer.h"

namespace vecext::hnsw {

namespace {

/* Null if the slot holds no node. */
const NodeHeader *node_in_slot(Page page, const IndexFormat &format, uint32 slot)
{
	if (!is_node_page(page))
		return nullptr;
	const int level_class = hnsw::level_class(page_opaque(page)->kind);
	if (slot >= format.slots_per_page[level_class])
		return nullptr;
	const auto *header = reinterpret_cast<const NodeHeader *>(page + record_offset(format, level_class, slot));
	return header->state != NodeState::kFree ? header : nullptr;
}

/* In every layout the ids follow the header. */
bool have_same_edges(const NodeHeader &a, const NodeHeader &b)
{
	return a.slots_used == b.slots_used && memcmp(&a + 1, &b + 1, a.slots_used * sizeof(uint32)) == 0;
}

bool have_same_rows(const NodeHeader &a, const NodeHeader &b)
{
	return a.state == b.state && a.row_count == b.row_count && memcmp(a.rows, b.rows, sizeof a.rows) == 0;
}

void mark_node(const SharedCopy &copy, uint32 node, uint8 mark)
{
	if (node >= copy.graph.shape.nodes || copy.header->changed_count >= copy.graph.shape.nodes) {
		drop_copy(copy.ref); /* the index has outgrown it */
		return;
	}
	if (copy.marks[node] == 0)
		copy.changed[copy.header->changed_count++] = node;
	copy.marks[node] |= kNodeStacked | mark;
}

void note_node_page(Relation index, BlockNumber block, Page before, Page after)
{
	const SharedCopy *copy = find_copy(index);
	if (copy == nullptr || !copy->header->begun)
		return;
	const IndexFormat &format = copy->header->format;
	for (uint32 slot = 0; slot < Max(format.slots_per_page[0], format.slots_per_page[1]); slot++) {
		const NodeHeader *old = node_in_slot(before, format, slot), *now = node_in_slot(after, format, slot);
		const uint32 node = node_id(format, block, slot);
		if ((old == nullptr) != (now == nullptr))
			mark_node(*copy, node, kNodeReplaced);
		if (old == nullptr || now == nullptr)
			continue;
		/* A record that waits to be replaced still has the former node's vector. */
		if (!have_same_rows(*old, *now) && node < copy->graph.shape.nodes && (copy->marks[node] & kNodeReplaced) == 0)
			packed::set_rows(copy->graph, node, *now);
		if (!have_same_edges(*old, *now))
			mark_node(*copy, node, 0);
	}
}

/* A stamp that has missed a change stays behind for good. */
void move_stamp(Relation index, XLogRecPtr before, XLogRecPtr after)
{
	const EntryRef ref = find_entry(index);
	if (ref.state() >= CopyState::kBuilding)
		ref.entry->stamp.compare_exchange_strong(before, after);
}

} /* namespace */

const ChangeObserver kCopyObserver = {note_node_page, move_stamp};

void queue_replayed_block(const SharedCopy &copy, BlockNumber block, uint8 mark)
{
	const ReplayTables &tables = copy.replay;
	if (block >= tables.blocks) {
		drop_copy(copy.ref); /* the index has outgrown it */
		return;
	}
	if (tables.block_marks[block].fetch_or(kBlockQueued | mark) != 0)
		return;
	tables.queue[copy.header->queued % tables.blocks] = block;
	copy.header->queued++;
}

/* It must not stop early. A block that waits here can get an edge to a node whose block is queued behind it. */
void take_replayed_blocks(const SharedCopy &copy)
{
	const ReplayTables &tables = copy.replay;
	CopyHeader &header = *copy.header;
	const uint32 slots = Max(header.format.slots_per_page[0], header.format.slots_per_page[1]);
	for (; header.taken < header.queued && copy.ref.is_current(); header.taken++) {
		const BlockNumber block = tables.queue[header.taken % tables.blocks];
		const bool slots_changed = (tables.block_marks[block].exchange(0) & kBlockSlotsChanged) != 0;
		for (uint32 slot = 0; slot < slots; slot++)
			mark_node(copy, node_id(header.format, block, slot), kNodeReplayed | (slots_changed ? kNodeReplaced : 0));
	}
}

} /* namespace vecext::hnsw */
