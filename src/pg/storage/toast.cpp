/*
 * toast.cpp: see toast.h.
 */
#include <utility>

#include "pg/storage/toast.h"

extern "C" {
#include "access/detoast.h"
#include "access/table.h"
#include "access/toast_internals.h"
#include "pgstat.h"
}

#include "pg/read_ahead.h"
#include "pg/storage/shortcuts.h"
#include "pg/storage/toast_pages.h"

namespace vecext::pg {

struct ToastValues {
	BlockNumber most_cached;   /* a larger relation gets the ring; 0 for no limit */
	Relation toast;            /* null until a value was read */
	Relation index;            /* null if PostgreSQL must read the values */
	BufferAccessStrategy ring; /* or null */
};

namespace {

void open_toast_relations(ToastValues *values, Oid toast)
{
	values->toast = table_open(toast, AccessShareLock);
	if (!is_heap(values->toast))
		return;
	List *indexes = RelationGetIndexList(values->toast);
	if (list_length(indexes) == 1) /* there are two during REINDEX CONCURRENTLY */
		values->index = index_open(linitial_oid(indexes), AccessShareLock);
	list_free(indexes);
	if (values->most_cached > 0 && RelationGetNumberOfBlocks(values->toast) > values->most_cached)
		values->ring = read_ring();
}

void close_toast_relations(const ToastValues &values)
{
	if (values.index != nullptr)
		index_close(values.index, AccessShareLock);
	if (values.toast != nullptr)
		table_close(values.toast, AccessShareLock);
}

/* False if PostgreSQL must read the value. */
bool open_for(ToastValues *values, const varatt_external &pointer)
{
	if (!storage_shortcuts || snapshots_expire())
		return false;
	if (values->toast == nullptr)
		open_toast_relations(values, pointer.va_toastrelid);
	return values->index != nullptr && RelationGetRelid(values->toast) == pointer.va_toastrelid;
}

/* The value as it is stored, perhaps compressed. Null if the pages are not as expected. */
varlena *read_toasted(const ToastValues &values, const varatt_external &pointer)
{
	const uint32 bytes = VARATT_EXTERNAL_GET_EXTSIZE(pointer), count = toast_chunk_count(pointer);
	auto *value = static_cast<varlena *>(palloc(VARHDRSZ + bytes));
	if (VARATT_EXTERNAL_IS_COMPRESSED(pointer))
		SET_VARSIZE_COMPRESSED(value, VARHDRSZ + bytes);
	else
		SET_VARSIZE(value, VARHDRSZ + bytes);
	const std::span chunks(static_cast<ItemPointerData *>(palloc(count * sizeof(ItemPointerData))), count);
	const bool found = find_chunks(values.index, pointer.va_valueid, chunks) &&
					   copy_chunks(values.toast, values.ring, pointer.va_valueid, chunks, {VARDATA(value), bytes});
	pfree(chunks.data());
	if (!found) {
		pfree(value);
		return nullptr;
	}
	pgstat_count_index_scan(values.index);
	return value;
}

} /* namespace */

varlena *detoast_extended(Datum datum)
{
	if (!VARATT_IS_EXTERNAL_ONDISK(DatumGetPointer(datum)))
		return PG_DETOAST_DATUM(datum);
	ToastValues values = {};
	const Datum plain = detoasted(&values, datum);
	close_toast_relations(values);
	return reinterpret_cast<varlena *>(DatumGetPointer(plain));
}

ToastValues *open_toast_values(ToastUse use)
{
	auto *values = static_cast<ToastValues *>(palloc0(sizeof(ToastValues)));
	/* A quarter is what PostgreSQL's sequential scans go by. */
	values->most_cached = use == ToastUse::kOnePass ? NBuffers / 4 : NBuffers;
	return values;
}

void close_toast_values(ToastValues *values)
{
	close_toast_relations(*values);
	pfree(values);
}

Datum detoasted(ToastValues *values, Datum datum)
{
	varatt_external pointer;
	if (!is_in_toast(datum, &pointer) || !open_for(values, pointer))
		return PointerGetDatum(PG_DETOAST_DATUM(datum));
	static RecentReads reads;
	if (VARATT_EXTERNAL_GET_EXTSIZE(pointer) > 2 * BLCKSZ && reads.any())
		read_values_ahead(values, {&pointer, 1});
	varlena *stored = read_toasted(*values, pointer);
	if (stored == nullptr)
		return PointerGetDatum(PG_DETOAST_DATUM(datum));
	varlena *plain = pg_detoast_datum(stored);
	if (plain != stored)
		pfree(stored);
	return PointerGetDatum(plain);
}

bool is_in_toast(Datum datum, varatt_external *pointer)
{
	if (!VARATT_IS_EXTERNAL_ONDISK(DatumGetPointer(datum)))
		return false;
	VARATT_EXTERNAL_GET_POINTER(*pointer, DatumGetPointer(datum));
	return true;
}

void read_values_ahead(ToastValues *values, std::span<const varatt_external> pointers)
{
	constexpr uint32 kChunksPerPage = 4, kMostChunks = kChunksPerPage * kMostReadAhead;
	ItemPointerData room[kMostChunks];
	BlockNumber blocks[kMostReadAhead];
	uint32 count = 0;
	for (; count < Min(pointers.size(), kMostReadAhead) && open_for(values, pointers[count]); count++)
		blocks[count] = find_leaf(values->index, pointers[count].va_valueid);
	if (count > 0)
		read_ahead(values->index, {blocks, std::exchange(count, 0)}, nullptr);
	for (const varatt_external &pointer : pointers) {
		const std::span chunks(room, Min(toast_chunk_count(pointer), kMostChunks));
		if (count == kMostReadAhead || !open_for(values, pointer) ||
			!find_chunks(values->index, pointer.va_valueid, chunks))
			break;
		for (const ItemPointerData &chunk : chunks) {
			const BlockNumber block = ItemPointerGetBlockNumber(&chunk);
			if (count < kMostReadAhead && (count == 0 || blocks[count - 1] != block))
				blocks[count++] = block;
		}
	}
	if (count > 0)
		read_ahead(values->toast, {blocks, count}, values->ring);
}

Oid lock_toast_index(Oid toast)
{
	return toast_get_valid_index(toast, AccessShareLock);
}

} /* namespace vecext::pg */
