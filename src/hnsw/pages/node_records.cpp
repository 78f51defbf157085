/*
 * node_records.cpp: see node_records.h. Pages with free slots are chained from the
 * metapage, one chain for level 0 and one for the levels above.
 */
#include "hnsw/pages/node_records.h"

#include "hnsw/pages/value_pages.h"

namespace vecext::pg {

namespace {

uint32 id_at(const PageGraph &graph, BlockNumber block, uint32 slot)
{
	check_ids_reach(graph.index(), graph.handle().format, block);
	return node_id(graph.handle().format, block, slot);
}

} /* namespace */

NodeSlot allocate_slot(const PageGraph &graph, int level_class, const IndexState &state)
{
	const IndexFormat &format = graph.handle().format;
	NodeSlot result = {};
	result.level_class = level_class;
	const BlockNumber head = state.free_nodes[level_class];
	if (head == InvalidBlockNumber) {
		result.buffer = new_buffer(graph.index());
		result.fresh_page = true;
		result.slot = 0;
		result.last_slot = format.slots_per_page[level_class] == 1;
	} else {
		result.buffer = ReadBuffer(graph.index(), head);
		LockBuffer(result.buffer, BUFFER_LOCK_SHARE);
		Page page = BufferGetPage(result.buffer);
		if (!is_node_page(page) || vecext::pg::level_class(page_opaque(page)->kind) != level_class)
			ereport(ERROR, (errcode(ERRCODE_INDEX_CORRUPTED),
							errmsg("free list of hnsw index \"%s\" leads to block %u, which is no node page",
								   RelationGetRelationName(graph.index()), head),
							errhint("Please REINDEX it.")));
		result.slot = 0;
		while (result.slot < format.slots_per_page[level_class] &&
			   header_at(page, format, level_class, result.slot)->state != NodeState::kFree)
			result.slot++;
		if (result.slot == format.slots_per_page[level_class])
			ereport(ERROR, (errcode(ERRCODE_INDEX_CORRUPTED),
							errmsg("free list of hnsw index \"%s\" leads to block %u, which is full",
								   RelationGetRelationName(graph.index()), head),
							errhint("Please REINDEX it.")));
		result.last_slot = page_opaque(page)->slots_used + 1 == format.slots_per_page[level_class];
		LockBuffer(result.buffer, BUFFER_LOCK_UNLOCK);
	}
	result.id = id_at(graph, BufferGetBlockNumber(result.buffer), result.slot);
	return result;
}

bool take_value_page(const PageGraph &graph, const ValueRef &stored, NodeSlot *slot)
{
	if (!graph.handle().format.values_become_nodes() || stored.block == InvalidBlockNumber)
		return false;
	const Buffer buffer = ReadBuffer(graph.index(), stored.block);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	const bool lone = holds_lone_value(BufferGetPage(buffer), graph.handle().lone_value_offset());
	LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
	if (lone)
		*slot = {buffer, true, true, true, 0, id_at(graph, stored.block, 0), 0};
	else
		ReleaseBuffer(buffer);
	return lone;
}

void place_record(const PageGraph &graph, const NodeSlot &slot, IndexState *state, const uint8 *record, uint32 below,
				  const PendingSource &source)
{
	Relation index = graph.index();
	const IndexFormat &format = graph.handle().format;
	const int cls = slot.level_class;
	const BlockNumber block = BufferGetBlockNumber(slot.buffer);
	Buffer meta = InvalidBuffer, pending = InvalidBuffer, lower = InvalidBuffer;

	const bool joins_list = slot.fresh_page && !slot.last_slot;
	const bool leaves_list = !slot.fresh_page && slot.last_slot;
	if (joins_list || leaves_list) {
		meta = ReadBuffer(index, kMetaBlock);
		LockBuffer(meta, BUFFER_LOCK_EXCLUSIVE);
	}
	if (source.block != InvalidBlockNumber) {
		pending = ReadBuffer(index, source.block);
		LockBuffer(pending, BUFFER_LOCK_EXCLUSIVE);
	}
	const bool below_elsewhere = below != kNoNode && block_of(format, below) != block;
	if (below_elsewhere) {
		lower = ReadBuffer(index, block_of(format, below));
		LockBuffer(lower, BUFFER_LOCK_EXCLUSIVE);
	}
	if (!slot.fresh_page || slot.value_page)
		LockBuffer(slot.buffer, BUFFER_LOCK_EXCLUSIVE);

	PageChange change(index, false);
	Page page = change.edit(slot.buffer);
	if (slot.fresh_page)
		init_page(page, cls ? PageKind::kUpper : PageKind::kNode);
	PageOpaque *opaque = page_opaque(page);
	uint8 *target = reinterpret_cast<uint8 *>(page) + record_offset(format, cls, slot.slot);
	const uint16 version = reinterpret_cast<NodeHeader *>(target)->version;
	memcpy(target, record, format.record_bytes[cls]);
	reinterpret_cast<NodeHeader *>(target)->version = version + 1;
	opaque->slots_used++;
	cover_slots(page, format, cls, slot.slot + 1);
	if (joins_list || leaves_list) {
		IndexState &new_state = meta_page(change.edit(meta))->state;
		if (joins_list) {
			opaque->next = new_state.free_nodes[cls];
			new_state.free_nodes[cls] = block;
		} else {
			new_state.free_nodes[cls] = opaque->next;
			opaque->next = InvalidBlockNumber;
		}
		opaque->in_free_list = joins_list;
		state->free_nodes[cls] = new_state.free_nodes[cls];
	}
	if (BufferIsValid(pending)) {
		PendingEntry *entry = pending_entry(change.edit(pending), format, source.entry);
		entry->state = PendingState::kWritten;
		entry->node = slot.id;
		entry->value_taken = format.values_apart() || slot.value_page;
	}
	if (below != kNoNode) {
		Page lower_page = below_elsewhere ? change.edit(lower) : page;
		const int lower_class = level_class(page_opaque(lower_page)->kind);
		header_at(lower_page, format, lower_class, slot_of(format, below))->up = slot.id;
	}
	change.finish();

	UnlockReleaseBuffer(slot.buffer);
	if (BufferIsValid(lower))
		UnlockReleaseBuffer(lower);
	if (BufferIsValid(pending))
		UnlockReleaseBuffer(pending);
	if (BufferIsValid(meta))
		UnlockReleaseBuffer(meta);
}

bool add_row(const PageGraph &graph, uint32 id, const RowId &row, const PendingSource &source)
{
	const IndexFormat &format = graph.handle().format;
	Buffer pending = InvalidBuffer;
	if (source.block != InvalidBlockNumber) {
		pending = ReadBuffer(graph.index(), source.block);
		LockBuffer(pending, BUFFER_LOCK_EXCLUSIVE);
	}
	Buffer buffer = ReadBuffer(graph.index(), block_of(format, id));
	LockBuffer(buffer, BUFFER_LOCK_EXCLUSIVE);
	const hnsw::ConstNodeRecord present = graph.locate(BufferGetPage(buffer), id);
	const NodeHeader *old = present.bytes ? &present.header() : nullptr;
	bool known = false;
	for (int i = 0; old != nullptr && i < old->row_count; i++)
		known = known || old->rows[i] == row;
	const bool fits =
		old != nullptr && old->state == NodeState::kLive && (known || old->row_count < hnsw::kMaxRowsPerNode);
	if (fits) {
		PageChange change(graph.index(), false);
		if (!known) {
			NodeHeader &header = record_in(change.edit(buffer), buffer, present).header();
			header.reserved &= ~(1u << header.row_count); /* the new row is not known dead */
			header.rows[header.row_count++] = row;
		}
		if (BufferIsValid(pending)) {
			PendingEntry *entry = pending_entry(change.edit(pending), format, source.entry);
			entry->state = PendingState::kMerged;
			entry->node = id;
		}
		change.finish();
	}
	UnlockReleaseBuffer(buffer);
	if (BufferIsValid(pending))
		UnlockReleaseBuffer(pending);
	return fits;
}

} /* namespace vecext::pg */
