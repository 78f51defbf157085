/*
 * detoast.cpp: see detoast.h.
 */
#include "pg/detoast.h"

#include <algorithm>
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

/* All TOAST relations and their indexes share one map, so that they push out no map of a table or of a vector index.
 * Each has its own window on it. */
RecentBuffers *recent_toast_buffers(Relation relation)
{
	constexpr uint32 kWindowBits = 15, kWindow = 1 << kWindowBits;
	static RecentBuffers::Entry entries[2 * kWindow];
	static RecentBuffers recent = {entries, kWindow - 1, 0};
	recent.entries = entries + (RelationGetRelid(relation) * 0x9e3779b1U >> (32 - kWindowBits));
	return &recent;
}

/* `announce` touches what will be read of the page, so that those waits overlap with the one for the pin. */
template <class Announce> Buffer lock_toast_page(Relation relation, BlockNumber block, Announce announce)
{
	RecentBuffers *recent = recent_toast_buffers(relation);
	const Buffer expected = expected_buffer(recent, block);
	touch_descriptor(expected);
	if (expected > 0)
		announce(BufferGetPage(expected));
	const Buffer buffer = pin_page(relation, recent, block);
	if (buffer != expected)
		announce(BufferGetPage(buffer));
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	return buffer;
}

/* The part of the range that lies within the page. */
void touch_bytes(const char *page, int64 first, int64 end)
{
	for (int64 at = std::max<int64>(first, 0); at < std::min<int64>(end, BLCKSZ); at += kCacheLine)
		touch(page + at);
}

/* Values get rising numbers. So a leaf is filled to its fill factor, in order, and from its end backwards. */
struct LeafGuess {
	static constexpr int64 kEntryBytes = sizeof(IndexTupleData) + sizeof(ChunkKey), kReach = 6;
	static constexpr int64 kEntries = BLCKSZ / (kEntryBytes + sizeof(ItemIdData)) * BTREE_DEFAULT_FILLFACTOR / 100;

	double share = 0; /* of the leaf's entries that come before the value */

	int64 offset() const { return static_cast<int64>(share * kEntries) + P_FIRSTKEY; }

	void operator()(const char *page) const
	{
		const int64 entry = BLCKSZ - (offset() + 1) * kEntryBytes;
		touch(page);
		touch(page + BLCKSZ - 1);
		touch(page + SizeOfPageHeaderData + offset() * sizeof(ItemIdData));
		touch_bytes(page, entry - kReach * kEntryBytes, entry + (kReach + 4) * kEntryBytes);
	}
};

IndexTuple chunk_entry(Page page, OffsetNumber offset)
{
	return reinterpret_cast<IndexTuple>(PageGetItem(page, PageGetItemId(page, offset)));
}

Oid value_of_entry(const IndexTupleData *entry)
{
	return *reinterpret_cast<const Oid *>(entry + 1);
}

/* The first offset from `low` on with a greater value. It is looked for near `guess` first. */
OffsetNumber offset_beyond(Page page, OffsetNumber low, Oid value, int64 guess)
{
	OffsetNumber end = PageGetMaxOffsetNumber(page) + 1;
	const auto probe = [&](int64 offset) {
		if (offset < low || offset >= end)
			return;
		if (value_of_entry(chunk_entry(page, offset)) <= value)
			low = offset + 1;
		else
			end = offset;
	};
	probe(guess - LeafGuess::kReach);
	probe(guess + LeafGuess::kReach);
	while (low < end)
		probe((low + end) / 2);
	return low;
}

/* The first entry of an inner page has no key. */
BlockNumber find_child(Page page, Oid value, LeafGuess *guess)
{
	const OffsetNumber first = P_FIRSTDATAKEY(BTPageGetOpaque(page)) + 1;
	const OffsetNumber next = offset_beyond(page, first, value, -LeafGuess::kEntries);
	IndexTuple child = chunk_entry(page, next - 1);
	if (next > first && next <= PageGetMaxOffsetNumber(page)) {
		const double least = value_of_entry(child);
		guess->share = (value - least) / (value_of_entry(chunk_entry(page, next)) - least);
	}
	return BTreeTupleGetDownLink(child);
}

bool find_in_leaf(Page page, Oid value, LeafGuess guess, std::span<ItemPointerData> chunks)
{
	const int first = P_FIRSTDATAKEY(BTPageGetOpaque(page));
	int offset = offset_beyond(page, first, value, guess.offset()) - static_cast<int>(chunks.size());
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
	LeafGuess guess;
	for (uint32 level = meta->btm_fastlevel;; level--) {
		const Buffer buffer = lock_toast_page(index, block, guess);
		Page page = BufferGetPage(buffer);
		const BTPageOpaqueData *kind = PageIsNew(page) ? nullptr : BTPageGetOpaque(page);
		bool found = kind != nullptr && !P_IGNORE(kind) && kind->btpo_level == level;
		if (found && level == 0)
			found = find_in_leaf(page, value, guess, chunks);
		else if (found)
			block = find_child(page, value, &guess);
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
	memmove(out.data(), data + VARHDRSZ, out.size()); /* GCC would turn memcpy() into a slow string instruction */
	return true;
}

/* Those that lie on the page of the first. The page may change meanwhile. */
void announce_chunks(const char *page, std::span<ItemPointerData> chunks)
{
	touch(page + BLCKSZ / 2); /* a buffer can reach into three pages of memory */
	touch(page + BLCKSZ - 1);
	for (const ItemPointerData &chunk : chunks) {
		const uint32 place = chunk.ip_posid - FirstOffsetNumber;
		if (!BlockIdEquals(&chunk.ip_blkid, &chunks[0].ip_blkid) || place >= MaxHeapTuplesPerPage)
			return;
		const ItemIdData item = reinterpret_cast<const ItemIdData *>(page + SizeOfPageHeaderData)[place];
		touch_bytes(page, item.lp_off, item.lp_off + item.lp_len);
	}
}

bool copy_chunks(Relation toast, Oid value, std::span<ItemPointerData> chunks, std::span<char> out)
{
	bool sound = true;
	for (uint32 i = 0; sound && i < chunks.size();) {
		const BlockNumber block = ItemPointerGetBlockNumber(&chunks[i]);
		const Buffer buffer =
			lock_toast_page(toast, block, [&](const char *page) { announce_chunks(page, chunks.subspan(i)); });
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
