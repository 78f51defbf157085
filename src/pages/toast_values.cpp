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
	values->slot = table_slot_create(values->toast, nullptr);
	values->scan = pg::begin_index_scan(values->toast, values->indexes[valid], &values->snapshot, 1, 0);
	MemoryContextSwitchTo(caller);
}

/* A last chunk of a few bytes may have a short header. */
bool is_plain(Pointer chunk)
{
	return !VARATT_IS_EXTERNAL(chunk) && !VARATT_IS_COMPRESSED(chunk);
}

/* The chunks of a value, one after the other, to the `bytes` at `out`. False when they
 * are not what they should be. */
bool read_chunks(ToastValues *values, Oid value, char *out, int32 bytes)
{
	ScanKeyData key;
	/* What the index keeps for its scan must not go with the caller's row. */
	MemoryContext caller = MemoryContextSwitchTo(values->context);
	ScanKeyInit(&key, kChunkId, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(value));
	index_rescan(values->scan, &key, 1, nullptr, 0);
	int32 copied = 0, sequence = 0;
	bool sound = true;
	while (index_getnext_slot(values->scan, ForwardScanDirection, values->slot)) {
		bool no_sequence, no_data;
		const int32 found = DatumGetInt32(slot_getattr(values->slot, kChunkSequence, &no_sequence));
		const Pointer chunk = DatumGetPointer(slot_getattr(values->slot, kChunkData, &no_data));
		sound = sound && !no_sequence && !no_data && found == sequence++ && is_plain(chunk) &&
				static_cast<int32>(VARSIZE_ANY_EXHDR(chunk)) <= bytes - copied;
		if (!sound)
			continue; /* to the end, where the scan lets its pins go */
		memcpy(out + copied, VARDATA_ANY(chunk), VARSIZE_ANY_EXHDR(chunk));
		copied += VARSIZE_ANY_EXHDR(chunk);
	}
	ExecClearTuple(values->slot);
	MemoryContextSwitchTo(caller);
	return sound && copied == bytes;
}

/* Null when PostgreSQL should read it. */
varlena *read_value(ToastValues *values, const varatt_external &pointer)
{
	if (VARATT_EXTERNAL_IS_COMPRESSED(pointer))
		return nullptr;
	if (values->toast == nullptr)
		open_relation(values, pointer.va_toastrelid);
	if (RelationGetRelid(values->toast) != pointer.va_toastrelid)
		return nullptr;
	auto *value = static_cast<varlena *>(palloc(pointer.va_rawsize));
	SET_VARSIZE(value, pointer.va_rawsize);
	if (read_chunks(values, pointer.va_valueid, VARDATA(value), pointer.va_rawsize - VARHDRSZ))
		return value;
	pfree(value);
	return nullptr;
}

} /* namespace */

ToastValues *open_toast_values()
{
	auto *values = static_cast<ToastValues *>(palloc0(sizeof(ToastValues)));
	values->context = CurrentMemoryContext;
	return values;
}

void close_toast_values(ToastValues *values)
{
	if (values->toast != nullptr) {
		index_endscan(values->scan);
		ExecDropSingleTupleTableSlot(values->slot);
		toast_close_indexes(values->indexes, values->index_count, AccessShareLock);
		table_close(values->toast, AccessShareLock);
	}
	pfree(values);
}

Datum detoasted(ToastValues *values, Datum datum)
{
	Pointer stored = DatumGetPointer(datum);
	if (VARATT_IS_EXTERNAL_ONDISK(stored)) {
		varatt_external pointer;
		VARATT_EXTERNAL_GET_POINTER(pointer, stored);
		if (varlena *value = read_value(values, pointer))
			return PointerGetDatum(value);
	}
	return PointerGetDatum(PG_DETOAST_DATUM(datum));
}

} /* namespace vecext::pages */
