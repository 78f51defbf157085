/*
 * detoast.cpp: see detoast.h.
 */
#include "pg/detoast.h"

#include <span>

extern "C" {
#include "access/detoast.h"
#include "access/heapam.h"
#include "access/heaptoast.h"
#include "access/nbtree.h"
#include "access/table.h"
#include "pgstat.h"
}

#include "pg/recent_buffers.h"

namespace vecext::pg {

namespace {

constexpr uint32 kChunkBytes = TOAST_MAX_CHUNK_SIZE, kMostChunks = 8;

/* The first columns of a TOAST relation, and all of its index. */
struct ChunkKey {
	Oid value;
	uint32 sequence;

	bool operator==(const ChunkKey &) const = default;
};

/* All TOAST indexes share one map, so that they push out no map of a table or of a vector index. */
Buffer lock_toast_index_page(Relation index, BlockNumber block)
{
	constexpr uint32 kSize = 2048;
	static RecentBuffers::Entry entries[kSize];
	static RecentBuffers recent = {entries, kSize - 1, 0};
	const Buffer buffer = pin_page(index, &recent, block);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	return buffer;
}

IndexTuple chunk_entry(Page page, OffsetNumber offset)
{
	return reinterpret_cast<IndexTuple>(PageGetItem(page, PageGetItemId(page, offset)));
}

Oid value_of_entry(const IndexTupleData *entry)
{
	return *reinterpret_cast<const Oid *>(entry + 1);
}

/* The first offset from `low` on with a greater value. */
OffsetNumber offset_beyond(Page page, OffsetNumber low, Oid value)
{
	for (OffsetNumber end = PageGetMaxOffsetNumber(page) + 1; low < end;) {
		const OffsetNumber middle = (low + end) / 2;
		if (value_of_entry(chunk_entry(page, middle)) <= value)
			low = middle + 1;
		else
			end = middle;
	}
	return low;
}

bool find_in_leaf(Page page, Oid value, std::span<ItemPointerData> chunks)
{
	const int first = P_FIRSTDATAKEY(BTPageGetOpaque(page));
	int offset = offset_beyond(page, first, value) - static_cast<int>(chunks.size());
	if (offset < first)
		return false;
	for (ItemPointerData &chunk : chunks) {
		IndexTuple entry = chunk_entry(page, offset++);
		if (value_of_entry(entry) != value || BTreeTupleIsPosting(entry))
			return false;
		chunk = entry->t_tid;
	}
	return true;
}

/* False unless one leaf has them all. PostgreSQL's first scan leaves a copy of the metapage with the relation. */
bool find_chunks(Relation index, Oid value, std::span<ItemPointerData> chunks)
{
	const auto *meta = static_cast<const BTMetaPageData *>(index->rd_amcache);
	if (meta == nullptr)
		return false;
	BlockNumber block = meta->btm_fastroot;
	for (uint32 level = meta->btm_fastlevel;; level--) {
		const Buffer buffer = lock_toast_index_page(index, block);
		Page page = BufferGetPage(buffer);
		const BTPageOpaqueData *kind = PageIsNew(page) ? nullptr : BTPageGetOpaque(page);
		bool found = kind != nullptr && !P_IGNORE(kind) && kind->btpo_level == level;
		if (found && level == 0)
			found = find_in_leaf(page, value, chunks);
		else if (found) /* the first entry of an inner page has no key */
			block = BTreeTupleGetDownLink(chunk_entry(page, offset_beyond(page, P_FIRSTDATAKEY(kind) + 1, value) - 1));
		UnlockReleaseBuffer(buffer);
		if (!found || level == 0)
			return found;
	}
}

/* There are two indexes during REINDEX CONCURRENTLY. */
bool locate_chunks(Relation toast, Oid value, std::span<ItemPointerData> chunks)
{
	List *indexes = RelationGetIndexList(toast);
	Relation index = list_length(indexes) == 1 ? index_open(linitial_oid(indexes), AccessShareLock) : nullptr;
	list_free(indexes);
	if (index == nullptr)
		return false;
	const bool found = find_chunks(index, value, chunks);
	if (found)
		pgstat_count_index_scan(index);
	index_close(index, AccessShareLock);
	return found;
}

/* The page must be locked. A TOAST snapshot sees every chunk whose insertion was not taken back. */
bool copy_chunk(Page page, OffsetNumber offset, ChunkKey key, std::span<char> out)
{
	if (offset > PageGetMaxOffsetNumber(page) || !ItemIdIsNormal(PageGetItemId(page, offset)))
		return false;
	ItemId item = PageGetItemId(page, offset);
	auto *row = reinterpret_cast<HeapTupleHeader>(PageGetItem(page, item));
	const char *columns = reinterpret_cast<const char *>(row) + row->t_hoff, *data = columns + sizeof key;
	if (ItemIdGetLength(item) != row->t_hoff + sizeof key + VARHDRSZ + out.size() || HeapTupleHeaderXminInvalid(row) ||
		!TransactionIdIsValid(HeapTupleHeaderGetRawXmin(row)) || *reinterpret_cast<const ChunkKey *>(columns) != key ||
		VARATT_IS_EXTENDED(data))
		return false;
	memcpy(out.data(), data + VARHDRSZ, out.size());
	return true;
}

bool copy_chunks(Relation toast, Oid value, std::span<ItemPointerData> chunks, std::span<char> out)
{
	bool sound = true;
	for (uint32 i = 0; sound && i < chunks.size();) {
		const BlockNumber block = ItemPointerGetBlockNumber(&chunks[i]);
		const Buffer buffer = ReadBuffer(toast, block);
		LockBuffer(buffer, BUFFER_LOCK_SHARE);
		for (; sound && i < chunks.size() && ItemPointerGetBlockNumber(&chunks[i]) == block; i++) {
			const std::span<char> part = out.first(Min(out.size(), kChunkBytes));
			sound = copy_chunk(BufferGetPage(buffer), ItemPointerGetOffsetNumber(&chunks[i]), {value, i}, part);
			out = out.subspan(part.size());
		}
		UnlockReleaseBuffer(buffer);
	}
	return sound;
}

} /* namespace */

varlena *read_short_toasted(const varatt_external &pointer)
{
	const uint32 bytes = VARATT_EXTERNAL_GET_EXTSIZE(pointer), count = (bytes + kChunkBytes - 1) / kChunkBytes;
	if (count > kMostChunks || snapshots_expire())
		return nullptr;
	auto *value = static_cast<varlena *>(palloc(VARHDRSZ + bytes));
	if (VARATT_EXTERNAL_IS_COMPRESSED(pointer))
		SET_VARSIZE_COMPRESSED(value, VARHDRSZ + bytes);
	else
		SET_VARSIZE(value, VARHDRSZ + bytes);
	ItemPointerData chunks[kMostChunks];
	Relation toast = table_open(pointer.va_toastrelid, AccessShareLock);
	const bool found = is_heap(toast) && locate_chunks(toast, pointer.va_valueid, {chunks, count}) &&
					   copy_chunks(toast, pointer.va_valueid, {chunks, count}, {VARDATA(value), bytes});
	table_close(toast, AccessShareLock);
	if (!found)
		pfree(value);
	return found ? value : nullptr;
}

varlena *detoast_extended(Datum datum)
{
	if (!VARATT_IS_EXTERNAL_ONDISK(DatumGetPointer(datum)))
		return PG_DETOAST_DATUM(datum);
	varatt_external pointer;
	VARATT_EXTERNAL_GET_POINTER(pointer, DatumGetPointer(datum));
	varlena *stored = read_short_toasted(pointer);
	if (stored == nullptr)
		return PG_DETOAST_DATUM(datum);
	varlena *plain = pg_detoast_datum(stored);
	if (plain != stored)
		pfree(stored);
	return plain;
}

} /* namespace vecext::pg */
