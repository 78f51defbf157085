/*
 * table_rows.cpp: see table_rows.h.
 */
#include "inverted/write/table_rows.h"

extern "C" {
#include "access/detoast.h"
#include "access/table.h"
#include "optimizer/optimizer.h"
#include "utils/memutils.h"
}

#include "pg/index_code.h"
#include "pg/storage/toast.h"

namespace vecext::inverted {

namespace {

/* A merge in the background has no snapshot, because one would hold back VACUUM for all its time. */
template <class Read> bool with_snapshot(Read read)
{
	if (ActiveSnapshotSet())
		return read();
	PushActiveSnapshot(GetTransactionSnapshot());
	const bool result = read();
	PopActiveSnapshot();
	return result;
}

/* Returns the number of bytes that it found in order. A standby cannot trust the marks on dead index entries. */
uint32 gather_chunks(Relation toast, Relation index, Oid value, std::span<char> bytes)
{
	constexpr AttrNumber kValueColumn = 1, kDataColumn = 3;
	ScanKeyData key;
	ScanKeyInit(&key, kValueColumn, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(value));
	TupleTableSlot *slot = table_slot_create(toast, nullptr);
	IndexScanDesc scan = pg::begin_index_scan(toast, index, SnapshotAny, 1, 0);
	scan->ignore_killed_tuples = false;
	index_rescan(scan, &key, 1, nullptr, 0);
	uint32 filled = 0;
	for (bool is_null = false; index_getnext_slot(scan, ForwardScanDirection, slot);) {
		const char *chunk = DatumGetPointer(slot_getattr(slot, kDataColumn, &is_null));
		if (is_null || VARSIZE_ANY_EXHDR(chunk) > bytes.size() - filled)
			break;
		memcpy(&bytes[filled], VARDATA_ANY(chunk), VARSIZE_ANY_EXHDR(chunk));
		filled += VARSIZE_ANY_EXHDR(chunk);
	}
	index_endscan(scan);
	ExecDropSingleTupleTableSlot(slot);
	return filled;
}

/* Null if a chunk is gone. No snapshot of ours keeps those of a deleted row, and PostgreSQL would raise an error. */
varlena *copy_from_toast(const varatt_external &pointer)
{
	const uint32 size = VARATT_EXTERNAL_GET_EXTSIZE(pointer);
	auto *value = static_cast<varlena *>(palloc(VARHDRSZ + size));
	if (VARATT_EXTERNAL_IS_COMPRESSED(pointer))
		SET_VARSIZE_COMPRESSED(value, VARHDRSZ + size);
	else
		SET_VARSIZE(value, VARHDRSZ + size);
	Relation index = index_open(pg::lock_toast_index(pointer.va_toastrelid), AccessShareLock);
	Relation toast = table_open(pointer.va_toastrelid, AccessShareLock);
	const uint32 found = gather_chunks(toast, index, pointer.va_valueid, {VARDATA(value), size});
	table_close(toast, AccessShareLock);
	index_close(index, AccessShareLock);
	return found == size ? value : nullptr;
}

AttrNumber indexed_column(Relation index)
{
	return index->rd_index->indkey.values[0];
}

} /* namespace */

TableRows::TableRows(Relation index)
	: index_(index), table_(table_open(index->rd_index->indrelid, NoLock)), fetch_(table_index_fetch_begin(table_)),
	  fetched_(table_slot_create(table_, nullptr)),
	  copy_(MakeSingleTupleTableSlot(RelationGetDescr(table_), &TTSOpsVirtual)), context_(CreateStandaloneExprContext())
{
	InitDirtySnapshot(dirty_);
	context_->ecxt_scantuple = copy_;
}

/* Not in the constructor, because even preparing an expression can run a user's function. */
void TableRows::prepare_reading()
{
	if (indexed_column(index_) != 0) {
		columns_ = bms_make_singleton(indexed_column(index_) - FirstLowInvalidHeapAttributeNumber);
		return;
	}
	auto *expression = static_cast<Expr *>(linitial(RelationGetIndexExpressions(index_)));
	pull_varattnos(reinterpret_cast<Node *>(expression), 1, &columns_);
	expression_ = ExecInitExpr(expression, nullptr);
}

void TableRows::close()
{
	FreeExprContext(context_, true);
	ExecDropSingleTupleTableSlot(copy_);
	ExecDropSingleTupleTableSlot(fetched_);
	table_index_fetch_end(fetch_);
	table_close(table_, NoLock);
	InvalidateCatalogSnapshot(); /* it would hold back VACUUM too */
}

bool TableRows::can_read(Relation index)
{
	return indexed_column(index) != 0 || pg::user_code_of(index).is_empty();
}

bool TableRows::stays(postings::Row row)
{
	return with_snapshot([&] { return fetch_current(row) && !TransactionIdIsValid(dirty_.xmax); });
}

bool TableRows::read(postings::Row row, IndexedValue *value)
{
	if (expression_ == nullptr && columns_ == nullptr)
		prepare_reading();
	ResetExprContext(context_);
	return with_snapshot([&] {
		if (!fetch_current(row) && !fetch_deleted(row))
			return false;
		MemoryContext caller = MemoryContextSwitchTo(context_->ecxt_per_tuple_memory);
		const bool is_whole = copy_columns();
		if (is_whole) {
			bool is_null = false;
			const Datum datum = expression_ != nullptr ? ExecEvalExpr(expression_, context_, &is_null)
													   : slot_getattr(copy_, indexed_column(index_), &is_null);
			*value = indexed_value(opclass_traits(index_), datum, is_null);
		}
		MemoryContextSwitchTo(caller);
		return is_whole;
	});
}

bool TableRows::fetch_current(postings::Row row)
{
	CHECK_FOR_INTERRUPTS();
	ItemPointerData tid = tid_of(row);
	bool has_more = false;
	return table_index_fetch_tuple(fetch_, &tid, &dirty_, fetched_, &has_more, nullptr);
}

/* It takes the last version. Those from before the index was built may have other values. */
bool TableRows::fetch_deleted(postings::Row row)
{
	ItemPointerData tid = tid_of(row), last = {};
	for (bool has_more = false; table_index_fetch_tuple(fetch_, &tid, SnapshotAny, fetched_, &has_more, nullptr);) {
		last = tid;
		if (!has_more)
			break;
	}
	return ItemPointerIsValid(&last) && table_tuple_fetch_row_version(table_, &last, SnapshotAny, fetched_);
}

/* Columns that the index does not read become NULL. */
bool TableRows::copy_columns()
{
	const bool reads_all = bms_is_member(-FirstLowInvalidHeapAttributeNumber, columns_);
	TupleDesc descriptor = RelationGetDescr(table_);
	slot_getallattrs(fetched_);
	ExecClearTuple(copy_);
	for (int i = 0; i < descriptor->natts; i++) {
		copy_->tts_values[i] = fetched_->tts_values[i];
		copy_->tts_isnull[i] = fetched_->tts_isnull[i] ||
							   !(reads_all || bms_is_member(i + 1 - FirstLowInvalidHeapAttributeNumber, columns_));
		varatt_external pointer = {};
		if (copy_->tts_isnull[i] || TupleDescAttr(descriptor, i)->attlen != -1 ||
			!pg::is_in_toast(copy_->tts_values[i], &pointer))
			continue;
		const varlena *value = copy_from_toast(pointer);
		if (value == nullptr)
			return false;
		copy_->tts_values[i] = PointerGetDatum(value);
	}
	ExecStoreVirtualTuple(copy_);
	return true;
}

} /* namespace vecext::inverted */
