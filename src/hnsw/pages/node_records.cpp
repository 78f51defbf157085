/*
 * node_records.cpp: see node_records.h. Pages with free slots are chained from the
 * metapage, one chain for level 0 and one for the levels above.
 */
#include "hnsw/pages/node_records.h"

#include "hnsw/pages/value_pages.h"

namespace vecext::hnsw {

namespace {

uint32 id_at(const PageGraph &graph, BlockNumber block, uint32 slot)
{
	check_ids_reach(graph.index(), graph.handle().format, block);
	return node_id(graph.handle().format, block, slot);
}

/* The pages that change together with a new record's, as far as they are needed. */
struct PagesBeside {
	Buffer meta = InvalidBuffer, pending = InvalidBuffer, lower = InvalidBuffer;
};

/* Locks these, and then the slot's page. */
PagesBeside lock_for_record(const PageGraph &graph, const NodeSlot &slot, uint32 below, const PendingSource &source)
{
	const IndexFormat &format = graph.handle().format;
	PagesBeside beside;
	const bool changes_free_list = slot.fresh_page != slot.last_slot;
	if (changes_free_list)
		beside.meta = lock_for_change(graph.index(), kMetaBlock);
	if (source.block != InvalidBlockNumber)
		beside.pending = lock_for_change(graph.index(), source.block);
	if (below != kNoNode && block_of(format, below) != BufferGetBlockNumber(slot.buffer))
		beside.lower = lock_for_change(graph.index(), block_of(format, below));
	if (!slot.fresh_page || slot.value_page)
		LockBuffer(slot.buffer, BUFFER_LOCK_EXCLUSIVE);
	return beside;
}

void fill_slot(Page page, const IndexFormat &format, const NodeSlot &slot, const uint8 *record)
{
	if (slot.fresh_page)
		init_page(page, slot.level_class ? PageKind::kUpper : PageKind::kNode);
	NodeHeader *header = header_at(page, format, slot.level_class, slot.slot);
	const uint16 version = header->version;
	memcpy(static_cast<void *>(header), record, format.record_bytes[slot.level_class]);
	header->version = version + 1;
	page_opaque(page)->slots_used++;
	cover_slots(page, format, slot.level_class, slot.slot + 1);
}

/* A fresh page with room joins the list of pages with free slots; one that became full leaves it. */
void update_free_list(BlockNumber *head, PageOpaque *opaque, const NodeSlot &slot)
{
	if (slot.fresh_page) {
		opaque->next = *head;
		*head = BufferGetBlockNumber(slot.buffer);
	} else {
		*head = opaque->next;
		opaque->next = InvalidBlockNumber;
	}
	opaque->in_free_list = slot.fresh_page;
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
		if (!is_node_page(page) || hnsw::level_class(page_opaque(page)->kind) != level_class)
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
		*slot = {
			.buffer = buffer,
			.fresh_page = true,
			.value_page = true,
			.last_slot = true,
			.slot = 0,
			.id = id_at(graph, stored.block, 0),
			.level_class = 0,
		};
	else
		ReleaseBuffer(buffer);
	return lone;
}

void place_record(const PageGraph &graph, const NodeSlot &slot, IndexState *state, const uint8 *record, uint32 below,
				  const PendingSource &source)
{
	const IndexFormat &format = graph.handle().format;
	const PagesBeside beside = lock_for_record(graph, slot, below, source);
	PageChange change(graph.index(), false);
	Page page = change.edit(slot.buffer);
	fill_slot(page, format, slot, record);
	if (BufferIsValid(beside.meta)) {
		BlockNumber &head = meta_page(change.edit(beside.meta))->state.free_nodes[slot.level_class];
		update_free_list(&head, page_opaque(page), slot);
		state->free_nodes[slot.level_class] = head;
	}
	if (BufferIsValid(beside.pending)) {
		PendingEntry *entry = pending_entry(change.edit(beside.pending), format, source.entry);
		entry->state = PendingState::kWritten;
		entry->node = slot.id;
		entry->value_taken = format.values_apart() || slot.value_page;
	}
	if (below != kNoNode) {
		Page lower = BufferIsValid(beside.lower) ? change.edit(beside.lower) : page;
		header_at(lower, format, level_class(page_opaque(lower)->kind), slot_of(format, below))->up = slot.id;
	}
	change.finish();
	for (const Buffer buffer : {slot.buffer, beside.lower, beside.pending, beside.meta})
		if (BufferIsValid(buffer))
			UnlockReleaseBuffer(buffer);
}

bool add_row(const PageGraph &graph, uint32 id, const RowId &row, const PendingSource &source, uint32 leaving)
{
	const IndexFormat &format = graph.handle().format;
	Buffer pending = InvalidBuffer;
	if (source.block != InvalidBlockNumber) {
		pending = lock_for_change(graph.index(), source.block);
	}
	Buffer buffer = lock_for_change(graph.index(), block_of(format, id));
	const ConstNodeRecord present = graph.locate(BufferGetPage(buffer), id);
	const NodeHeader *old = present.bytes ? &present.header() : nullptr;
	bool known = false;
	for (int i = 0; old != nullptr && i < old->row_count; i++)
		known = known || old->rows[i] == row;
	const bool fits =
		old != nullptr && old->state == NodeState::kLive && (known || leaving != 0 || old->row_count < kMaxRowsPerNode);
	if (fits) {
		PageChange change(graph.index(), false);
		if (!known) {
			NodeHeader &header = record_in(change.edit(buffer), buffer, present).header();
			remove_node_rows(header, leaving);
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

void remove_node_rows(NodeHeader &header, uint32 leaving)
{
	int kept = 0;
	uint16 killed = 0;
	for (int i = 0; i < header.row_count; i++) {
		if ((leaving >> i & 1) != 0)
			continue;
		killed |= row_killed(header, i) << kept;
		header.rows[kept++] = header.rows[i];
	}
	header.row_count = kept;
	header.reserved = killed;
}

} /* namespace vecext::hnsw */
