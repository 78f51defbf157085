/*
 * merge_pages.cpp: see merge_pages.h.
 */
#include "hnsw/write/merge_pages.h"

#include "hnsw/copy/refresh.h"
#include "hnsw/pages/pending.h"
#include "hnsw/write/merge.h"
#include "pages/merge_room.h"
#include "pg/injection.h"

namespace vecext::hnsw {

namespace {

/* Inserts a row, with a helper's shortlist if there is one. */
Inserted insert_entry(Merge &merge, uint64 number, const PendingEntry &entry, const IndexedValue &value,
					  const PendingSource &source)
{
	Lookahead *ahead = merge.lookahead;
	const Shortlist *shortlist = ahead != nullptr ? ahead->shortlist_for(number, value.value) : nullptr;
	const InsertedRow inserted =
		insert_row(merge.writer, entry.row, value, {entry.value_block, entry.value_item}, source, shortlist);
	if (ahead != nullptr && inserted.how == Inserted::kAsNode)
		ahead->note_node(number, inserted.node, value);
	return inserted.how;
}

/* One row at least, however long it took to learn codes. */
bool has_done_enough(const Merge &merge)
{
	return merge.merged >= merge.max_rows || (merge.merged > 0 && GetCurrentTimestamp() > merge.until);
}

/* Only live rows need room. Dropping a page of dead ones makes some. */
bool has_room_for_row(const Merge &merge)
{
	constexpr uint64 kRowsPerLookAtDisk = 32;
	return merge.merged % kRowsPerLookAtDisk != 0 || pages::has_room_to_merge();
}

/* Values that were copied into records, or whose rows died or joined another
 * node: nothing refers to them once the page is gone. */
uint32 unreferenced_values(const PendingCopy &copy, ValueRef *refs)
{
	uint32 count = 0;
	for (uint32 i = 0; i < copy.count; i++)
		if (!copy.entries[i].value_taken)
			refs[count++] = {copy.entries[i].value_block, copy.entries[i].value_item};
	return count;
}

/* Takes the head page out of the chain, or empties it when it is the tail. False
 * when rows were appended to it meanwhile. */
bool drop_page(Merge &merge, BlockNumber block, uint32 count)
{
	Buffer meta = lock_for_change(merge.index, kMetaBlock);
	Buffer buffer = lock_for_change(merge.index, block);
	Page old = BufferGetPage(buffer);
	const bool is_tail = page_opaque(old)->next == InvalidBlockNumber;
	const bool drained = pending_header(old)->count == count;
	if (drained) {
		PageChange change(merge.index, false);
		IndexState &state = meta_page(change.edit(meta))->state;
		Page page = change.edit(buffer);
		PendingPageHeader *header = pending_header(page);
		state.pending_head_number = header->first_number + header->count;
		if (is_tail) {
			header->sequence++;
			header->first_number += header->count;
			header->count = 0;
			header->centre_version = state.centre_version;
			header->value_tail = InvalidBlockNumber;
			header->is_private = 0;
		} else {
			state.pending_head = page_opaque(page)->next;
			init_page(page, PageKind::kFree);
		}
		change.finish();
	}
	UnlockReleaseBuffer(buffer);
	UnlockReleaseBuffer(meta);
	if (drained && !is_tail)
		record_free_page(merge.index, block);
	return drained;
}

} /* namespace */

IndexedValue value_to_merge(Merge &merge, const PendingEntry &entry, const PendingSource &source)
{
	MemoryContextReset(merge.row_context);
	MemoryContext old = MemoryContextSwitchTo(merge.row_context);
	IndexedValue value;
	if (!load_pending_value(merge.writer.graph(), entry, &value))
		ereport(ERROR,
				(errcode(ERRCODE_INDEX_CORRUPTED),
				 errmsg("value of a pending row is missing in hnsw index \"%s\"", RelationGetRelationName(merge.index)),
				 errdetail("Block %u, entry %u refers to block %u, item %u.", source.block, source.entry,
						   entry.value_block, entry.value_item),
				 errhint("Please REINDEX it.")));
	MemoryContextSwitchTo(old);
	return value;
}

bool merge_entry(Merge &merge, BlockNumber block, const PendingCopy &copy, uint32 i)
{
	const PendingEntry &entry = copy.entries[i];
	const PendingSource source = {block, i};
	if (entry.state == PendingState::kWritten) {
		relink(merge.writer, entry.node);
		merge.new_nodes++;
		merge.merged++;
		return true;
	}
	const IndexedValue value = value_to_merge(merge, entry, source);
	MemoryContext old = MemoryContextSwitchTo(merge.row_context);
	const Inserted inserted = insert_entry(merge, copy.header.first_number + i, entry, value, source);
	MemoryContextSwitchTo(old);
	merge.new_nodes += inserted == Inserted::kAsNode;
	merge.merged += inserted != Inserted::kNot;
	return inserted != Inserted::kNot;
}

void mark_merged(Merge &merge, BlockNumber block, uint32 count)
{
	refresh_copy(merge.writer.graph());
	Buffer buffer = lock_for_change(merge.index, block);
	PageChange change(merge.index, false);
	Page page = change.edit(buffer);
	for (uint32 i = 0; i < count; i++) {
		PendingEntry *entry = pending_entry(page, merge.handle->format, i);
		if (entry->state == PendingState::kWritten)
			entry->state = PendingState::kMerged;
	}
	change.finish();
	UnlockReleaseBuffer(buffer);
}

/* A page within the chain is empty when the centre was fixed just after it had been appended. */
bool merge_page(Merge &merge, BlockNumber block)
{
	PendingCopy *copy = &merge.page;
	const IndexFormat &format = merge.handle->format;
	if (!copy_pending_page(format, merge.index, block, copy) || (copy->count == 0 && copy->next == InvalidBlockNumber))
		return false;
	uint32 merged = 0, i = 0;
	for (; i < copy->count && !has_done_enough(merge); i++) {
		if (merge.lookahead != nullptr)
			merge.lookahead->move_to(copy->header.first_number + i);
		if (is_waiting(copy->entries[i])) {
			/* Without codes, it came after all before it had been found dead. */
			if (merge.lacks_codes || !has_room_for_row(merge))
				break;
			if (merge_entry(merge, block, *copy, i))
				merged++;
			else
				merge.postponed = true;
		}
		CHECK_FOR_INTERRUPTS();
	}
	PAUSE_POINT("page done");
	if (merged > 0)
		mark_merged(merge, block, i);
	PAUSE_POINT("page marked");
	if (i < copy->count || merge.postponed)
		return false;
	/* Now the entries tell whose value is whose. */
	const uint32 count = copy->count;
	copy_pending_page(format, merge.index, block, copy);
	copy->count = count;
	const uint32 unreferenced = unreferenced_values(*copy, merge.refs);
	if (drop_page(merge, block, count)) {
		PAUSE_POINT("page dropped");
		free_values(merge.index, format, merge.refs, unreferenced);
	}
	return true;
}

} /* namespace vecext::hnsw */
