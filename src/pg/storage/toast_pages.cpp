/*
 * toast_pages.cpp: see toast_pages.h.
 */
#include "pg/storage/toast_pages.h"

#include <algorithm>

extern "C" {
#include "access/heapam.h"
#include "access/heaptoast.h"
#include "access/nbtree.h"
}

#include "pg/storage/recent_buffers.h"

namespace vecext::pg {

namespace {

constexpr uint32 kChunkBytes = TOAST_MAX_CHUNK_SIZE;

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
	static RecentBuffers recent = {entries, kWindow - 1};
	recent.entries = entries + (RelationGetRelid(relation) * 0x9e3779b1U >> (32 - kWindowBits));
	return &recent;
}

/* `prefetch` touches what will be read of the page, so that those waits overlap with the one for the pin. */
template <class Prefetch>
Buffer lock_toast_page(Relation relation, BlockNumber block, BufferAccessStrategy ring, Prefetch prefetch)
{
	CHECK_FOR_INTERRUPTS();
	RecentBuffers *recent = recent_toast_buffers(relation);
	const Buffer expected = expected_buffer(recent, block);
	touch_descriptor(expected);
	if (expected > 0)
		prefetch(BufferGetPage(expected));
	const Buffer buffer = ring != nullptr ? ReadBufferExtended(relation, MAIN_FORKNUM, block, RBM_NORMAL, ring)
										  : pin_page(relation, recent, block);
	if (buffer != expected)
		prefetch(BufferGetPage(buffer));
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

/* An inner page keeps the second column only where a split has parted the chunks of one value. */
bool follows_first_chunk(IndexTuple entry, Oid value)
{
	if (value_of_entry(entry) != value)
		return value_of_entry(entry) > value;
	if (BTreeTupleIsPivot(entry) && (entry->t_tid.ip_posid & BT_OFFSET_MASK) < 2)
		return false;
	return reinterpret_cast<const ChunkKey *>(entry + 1)->sequence > 0;
}

/* The first offset from `low` on that follows the value's first chunk. It is looked for near `guess` first. */
OffsetNumber offset_beyond(Page page, OffsetNumber low, Oid value, int64 guess)
{
	OffsetNumber end = PageGetMaxOffsetNumber(page) + 1;
	const auto probe = [&](int64 offset) {
		if (offset < low || offset >= end)
			return;
		if (!follows_first_chunk(chunk_entry(page, offset), value))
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
		guess->share = (value - least) / std::max(value_of_entry(chunk_entry(page, next)) - least, 1.0);
	}
	return BTreeTupleGetDownLink(child);
}

/* Returns how many chunks the leaf has from `offset` on, or 0 if it has something else there. */
size_t list_chunks(Page page, int offset, Oid value, std::span<ItemPointerData> chunks)
{
	if (offset < P_FIRSTDATAKEY(BTPageGetOpaque(page)))
		return 0;
	size_t count = 0;
	for (const int last = PageGetMaxOffsetNumber(page); count < chunks.size() && offset <= last; offset++) {
		IndexTuple entry = chunk_entry(page, offset);
		if (value_of_entry(entry) != value || BTreeTupleIsPosting(entry))
			return 0;
		chunks[count++] = entry->t_tid;
	}
	return count;
}

bool is_on_level(Page page, uint32 level)
{
	return !PageIsNew(page) && !P_IGNORE(BTPageGetOpaque(page)) && BTPageGetOpaque(page)->btpo_level == level;
}

/* Every value's lookup begins at the root, so all sessions would meet at its lock. Each keeps a copy instead. The
 * result lasts until the next call. Indexes may share a place, and the size is prime for the OIDs of partitions. */
Page copy_of_root(Relation index, BlockNumber block)
{
	static struct {
		SeenPage seen;
		PGAlignedBlock copy;
	} roots[17];
	auto &root = roots[RelationGetRelid(index) % lengthof(roots)];
	if (root.seen.block != block || !root.seen.is_unchanged(index)) {
		const Buffer buffer = lock_toast_page(index, block, nullptr, [](const char *) {});
		memcpy(root.copy.data, BufferGetPage(buffer), BLCKSZ);
		root.seen = see_page(index, buffer);
		UnlockReleaseBuffer(buffer);
	}
	return root.copy.data;
}

/* P_NONE if there is none. If the cached root is outdated, PostgreSQL's own read of the value renews it. */
BlockNumber find_first_leaf(Relation index, Oid value, LeafGuess *guess)
{
	if (index->rd_amcache == nullptr)
		_bt_getrootheight(index); /* caches the metapage, unless the index is empty */
	const auto *meta = static_cast<const BTMetaPageData *>(index->rd_amcache);
	if (meta == nullptr)
		return P_NONE;
	BlockNumber block = meta->btm_fastroot;
	const uint32 top = meta->btm_fastlevel;
	for (uint32 level = top; level > 0 && block != P_NONE; level--) {
		const bool is_copied = level == top && RelationNeedsWAL(index);
		const Buffer buffer = is_copied ? InvalidBuffer : lock_toast_page(index, block, nullptr, *guess);
		Page page = is_copied ? copy_of_root(index, block) : BufferGetPage(buffer);
		block = is_on_level(page, level) ? find_child(page, value, guess) : P_NONE;
		if (!is_copied)
			UnlockReleaseBuffer(buffer);
	}
	return block;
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
void prefetch_chunks(const char *page, std::span<ItemPointerData> chunks)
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

} /* namespace */

uint32 toast_chunk_count(const varatt_external &pointer)
{
	return (VARATT_EXTERNAL_GET_EXTSIZE(pointer) + kChunkBytes - 1) / kChunkBytes;
}

BlockNumber find_leaf(Relation index, Oid value)
{
	LeafGuess guess;
	return find_first_leaf(index, value, &guess);
}

bool find_chunks(Relation index, Oid value, std::span<ItemPointerData> chunks)
{
	LeafGuess guess;
	size_t found = 0;
	for (BlockNumber block = find_first_leaf(index, value, &guess); block != P_NONE && found < chunks.size();) {
		const Buffer buffer = lock_toast_page(index, block, nullptr, guess);
		Page page = BufferGetPage(buffer);
		size_t count = 0;
		if (is_on_level(page, 0)) {
			const int first = P_FIRSTDATAKEY(BTPageGetOpaque(page));
			const int offset = found > 0 ? first : offset_beyond(page, first, value, guess.offset()) - 1;
			count = list_chunks(page, offset, value, chunks.subspan(found));
		}
		found += count;
		block = count > 0 ? BTPageGetOpaque(page)->btpo_next : P_NONE;
		UnlockReleaseBuffer(buffer);
	}
	return found == chunks.size();
}

bool copy_chunks(Relation toast, BufferAccessStrategy ring, Oid value, std::span<ItemPointerData> chunks,
				 std::span<char> out)
{
	bool sound = true;
	for (uint32 i = 0; sound && i < chunks.size();) {
		const BlockNumber block = ItemPointerGetBlockNumber(&chunks[i]);
		const Buffer buffer =
			lock_toast_page(toast, block, ring, [&](const char *page) { prefetch_chunks(page, chunks.subspan(i)); });
		for (; sound && i < chunks.size() && ItemPointerGetBlockNumber(&chunks[i]) == block; i++) {
			const std::span<char> part = out.first(Min(out.size(), kChunkBytes));
			sound = copy_chunk(BufferGetPage(buffer), ItemPointerGetOffsetNumber(&chunks[i]), {value, i}, part);
			out = out.subspan(part.size());
		}
		UnlockReleaseBuffer(buffer);
	}
	return sound;
}

} /* namespace vecext::pg */
