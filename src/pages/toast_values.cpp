/*
 * toast_values.cpp: see toast_values.h.
 */
#include "pages/toast_values.h"

extern "C" {
#include "access/detoast.h"
#include "access/table.h"
#include "access/tableam.h"
#include "access/toast_internals.h"
#include "utils/fmgroids.h"
#include "utils/memutils.h"
}

#include "pg/detoast.h"
#include "pg/read_ahead.h"

namespace vecext::pages {

namespace {

/* Columns of a TOAST relation. */
constexpr AttrNumber kChunkId = 1, kChunkSequence = 2, kChunkData = 3;

void open_relation(ToastValues *values, Oid relid)
{
	MemoryContext caller = MemoryContextSwitchTo(values->context);
	values->toast = table_open(relid, AccessShareLock);
	const int valid = toast_open_indexes(values->toast, AccessShareLock, &values->indexes, &values->index_count);
	pg::fill_toast_snapshot(&values->snapshot);
	/* A quarter is what PostgreSQL's sequential scans go by. */
	const int most_cached = values->use == ToastUse::kOnePass ? NBuffers / 4 : NBuffers;
	values->chunks = pg::HeapReader(values->toast, &values->snapshot);
	values->chunks.use_ring_above(most_cached);
	values->slot = table_slot_create(values->toast, nullptr);
	values->scan = pg::begin_index_scan(values->toast, values->indexes[valid], &values->snapshot, 1, 0);
	MemoryContextSwitchTo(caller);
}

/* A last chunk of a few bytes may have a short header. */
bool is_plain(Pointer chunk)
{
	return !VARATT_IS_EXTERNAL(chunk) && !VARATT_IS_COMPRESSED(chunk);
}

/* False for a value of another table than the first one that was read. */
bool open_for(ToastValues *values, const varatt_external &pointer)
{
	if (values->toast == nullptr)
		open_relation(values, pointer.va_toastrelid);
	return RelationGetRelid(values->toast) == pointer.va_toastrelid;
}

/* Calls f(tid) for each entry that the index has for a value. It runs to the end, where the scan lets its pins go. */
template <class F> void for_each_chunk(ToastValues *values, Oid value, F f)
{
	ScanKeyData key;
	/* What the index keeps for its scan must not go with the caller's row. */
	MemoryContext caller = MemoryContextSwitchTo(values->context);
	ScanKeyInit(&key, kChunkId, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(value));
	index_rescan(values->scan, &key, 1, nullptr, 0);
	while (const ItemPointerData *tid = index_getnext_tid(values->scan, ForwardScanDirection))
		f(*tid);
	MemoryContextSwitchTo(caller);
}

/* The chunks of a value, one after the other, to the `bytes` at `out`. False when they
 * are not what they should be. */
bool read_chunks(ToastValues *values, Oid value, char *out, int32 bytes)
{
	int32 copied = 0, sequence = 0;
	bool sound = true;
	for_each_chunk(values, value, [&](const ItemPointerData &tid) {
		if (!sound || !values->chunks.fetch(tid, values->slot))
			return;
		bool no_sequence, no_data;
		const int32 found = DatumGetInt32(slot_getattr(values->slot, kChunkSequence, &no_sequence));
		const Pointer chunk = DatumGetPointer(slot_getattr(values->slot, kChunkData, &no_data));
		sound = !no_sequence && !no_data && found == sequence++ && is_plain(chunk) &&
				static_cast<int32>(VARSIZE_ANY_EXHDR(chunk)) <= bytes - copied;
		if (!sound)
			return;
		memcpy(out + copied, VARDATA_ANY(chunk), VARSIZE_ANY_EXHDR(chunk));
		copied += VARSIZE_ANY_EXHDR(chunk);
	});
	ExecClearTuple(values->slot);
	values->chunks.unpin();
	return sound && copied == bytes;
}

/* Null when PostgreSQL should read it. */
varlena *read_value(ToastValues *values, const varatt_external &pointer)
{
	if (!open_for(values, pointer))
		return nullptr;
	if (values->chunks.ring() == nullptr && values->use == ToastUse::kSearches)
		if (varlena *value = pg::read_short_toasted(pointer))
			return value;
	static pg::RecentReads reads;
	if (pointer.va_rawsize > 2 * BLCKSZ && reads.any())
		read_values_ahead(values, {&pointer, 1});
	auto *value = static_cast<varlena *>(palloc(pointer.va_rawsize));
	SET_VARSIZE(value, pointer.va_rawsize);
	if (read_chunks(values, pointer.va_valueid, VARDATA(value), pointer.va_rawsize - VARHDRSZ))
		return value;
	pfree(value);
	return nullptr;
}

} /* namespace */

ToastValues *open_toast_values(ToastUse use)
{
	auto *values = static_cast<ToastValues *>(palloc0(sizeof(ToastValues)));
	values->use = use;
	values->context = CurrentMemoryContext;
	return values;
}

void close_toast_values(ToastValues *values)
{
	if (values->toast != nullptr) {
		index_endscan(values->scan);
		ExecDropSingleTupleTableSlot(values->slot);
		values->chunks.close();
		toast_close_indexes(values->indexes, values->index_count, AccessShareLock);
		table_close(values->toast, AccessShareLock);
	}
	pfree(values);
}

Datum detoasted(ToastValues *values, Datum datum)
{
	varatt_external pointer;
	if (is_plain_in_toast(datum, &pointer))
		if (varlena *value = read_value(values, pointer))
			return PointerGetDatum(value);
	return PointerGetDatum(PG_DETOAST_DATUM(datum));
}

bool is_plain_in_toast(Datum datum, varatt_external *pointer)
{
	Pointer stored = DatumGetPointer(datum);
	if (!VARATT_IS_EXTERNAL_ONDISK(stored))
		return false;
	VARATT_EXTERNAL_GET_POINTER(*pointer, stored);
	return !VARATT_EXTERNAL_IS_COMPRESSED(*pointer);
}

void read_values_ahead(ToastValues *values, std::span<const varatt_external> pointers)
{
	BlockNumber blocks[pg::kMostReadAhead];
	uint32 count = 0;
	for (const varatt_external &pointer : pointers) {
		if (count == pg::kMostReadAhead || !open_for(values, pointer) || !values->chunks.is_heap())
			break;
		for_each_chunk(values, pointer.va_valueid, [&](const ItemPointerData &tid) {
			const BlockNumber block = ItemPointerGetBlockNumber(&tid);
			if (count < pg::kMostReadAhead && (count == 0 || blocks[count - 1] != block))
				blocks[count++] = block;
		});
	}
	if (count > 0)
		pg::read_ahead(values->toast, {blocks, count}, values->chunks.ring());
}

} /* namespace vecext::pages */
