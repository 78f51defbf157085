/*
 * heap_pages.h: rows on pages of a heap, which are found through this backend's map of
 * buffers (recent_buffers.h) where that knows them.
 */
#pragma once

#include "pg/storage/recent_buffers.h"

extern "C" {
#include "access/heapam.h"
#include "access/htup_details.h"
#include "access/xact.h"
#include "storage/bufpage.h"
}

namespace vecext::search {

/* The bytes of a row on a page that is pinned, or only expected to be there; null
 * where they are not such. The page may change meanwhile. */
inline const char *row_bytes(const char *page, OffsetNumber offset, Size *bytes)
{
	const ItemIdData item = reinterpret_cast<const ItemIdData *>(page + SizeOfPageHeaderData)[offset - 1];
	*bytes = item.lp_len;
	return Size{item.lp_off} + item.lp_len <= BLCKSZ ? page + item.lp_off : nullptr;
}

/* On a locked page of which VACUUM said that all its rows are visible to everyone: the
 * one at `tid`. False where it did not, or nothing that an index leads to is there. */
inline bool find_visible_to_all(Relation table, Page page, const ItemPointerData &tid, Snapshot snapshot, HeapTuple row)
{
	const OffsetNumber offset = ItemPointerGetOffsetNumber(&tid);
	if (!PageIsAllVisible(page) || snapshot->takenDuringRecovery || IsolationIsSerializable() ||
		pg::snapshots_expire() || offset > PageGetMaxOffsetNumber(page))
		return false;
	ItemId item = PageGetItemId(page, offset);
	if (!ItemIdIsNormal(item))
		return false;
	row->t_data = reinterpret_cast<HeapTupleHeader>(PageGetItem(page, item));
	row->t_len = ItemIdGetLength(item);
	row->t_tableOid = RelationGetRelid(table);
	row->t_self = tid;
	return !HeapTupleHeaderIsHeapOnly(row->t_data);
}

/* The version of a row that the snapshot sees, of the HOT chain that begins at `tid` on
 * a locked page. False when there is none; *all_dead, if wanted, then says whether the
 * row is dead to everyone. */
inline bool find_visible(Relation table, Buffer buffer, ItemPointerData tid, Snapshot snapshot, HeapTuple row,
						 bool *all_dead)
{
	if (find_visible_to_all(table, BufferGetPage(buffer), tid, snapshot, row))
		return true;
	pg::check_page_age(table, BufferGetPage(buffer), snapshot);
	const bool found = heap_hot_search_buffer(&tid, table, buffer, snapshot, row, all_dead, true);
	row->t_self = tid;
	return found;
}

} /* namespace vecext::search */
