/*
 * unindexed_marks.cpp: see unindexed_marks.h.
 */
#include "hnsw/unindexed_marks.h"

extern "C" {
#include "access/detoast.h"
#include "access/heapam.h"
#include "catalog/index.h"
#include "executor/executor.h"
#include "optimizer/optimizer.h"
#include "storage/procarray.h"
}

#include "hnsw/pages/indexed_value.h"
#include "hnsw/pages/pages.h"
#include "pages/buffer_reuse.h"
#include "pg/index_code.h"
#include "pg/injection.h"
#include "pg/storage/toast.h"

namespace vecext::hnsw {

namespace {

struct TableReview {
	Relation table;
	IndexFormat format;
	IndexInfo *info;
	EState *estate;
	ExprState *predicate;
	TupleTableSlot *slot;
	Bitmapset *columns; /* that the index reads, numbered as by pull_varattnos() */
	TransactionId horizon;
	uint32 unmet; /* marks for which no row was met yet */
};

struct RowVersion {
	HeapTuple tuple;
	bool live;
};

/* The row version at a place of a locked page; false if there is none. */
bool row_at(const TableReview &review, Buffer buffer, OffsetNumber offset, HeapTuple tuple)
{
	Page page = BufferGetPage(buffer);
	if (offset > PageGetMaxOffsetNumber(page) || !ItemIdIsNormal(PageGetItemId(page, offset)))
		return false;
	ItemId item = PageGetItemId(page, offset);
	tuple->t_data = reinterpret_cast<HeapTupleHeader>(PageGetItem(page, item));
	tuple->t_len = ItemIdGetLength(item);
	tuple->t_tableOid = RelationGetRelid(review.table);
	ItemPointerSet(&tuple->t_self, BufferGetBlockNumber(buffer), offset);
	return true;
}

bool is_live(const TableReview &review, Buffer buffer, HeapTuple tuple)
{
	return HeapTupleSatisfiesVacuum(tuple, review.horizon, buffer) == HEAPTUPLE_LIVE;
}

/* All at once, under one lock: a HOT update moves a row within its page and tells no index. */
int copy_rows(const TableReview &review, Buffer buffer, RowVersion *rows)
{
	const OffsetNumber last = PageGetMaxOffsetNumber(BufferGetPage(buffer));
	int count = 0;
	HeapTupleData tuple;
	for (OffsetNumber offset = FirstOffsetNumber; offset <= last; offset++)
		if (row_at(review, buffer, offset, &tuple))
			rows[count++] = {heap_copytuple(&tuple), is_live(review, buffer, &tuple)};
	return count;
}

/* Replaces a TOAST pointer by its value; false if the row is no longer live. VACUUM's snapshot
 * keeps no value from being removed. The page's lock does, because it keeps the row from being
 * deleted. heap_delete() reads a replica identity from TOAST under that lock, too. */
bool fetch_value(const TableReview &review, Buffer buffer, HeapTuple copy, Datum *value)
{
	HeapTupleData now;
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	const bool live = row_at(review, buffer, ItemPointerGetOffsetNumber(&copy->t_self), &now) &&
					  HeapTupleHeaderGetRawXmin(now.t_data) == HeapTupleHeaderGetRawXmin(copy->t_data) &&
					  is_live(review, buffer, &now);
	if (live)
		*value = PointerGetDatum(detoast_external_attr(reinterpret_cast<varlena *>(DatumGetPointer(*value))));
	LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
	return live;
}

/* The same for all values in the slot that the index reads. */
bool fetch_values(const TableReview &review, Buffer buffer, const RowVersion &row)
{
	TupleTableSlot *slot = review.slot;
	const auto reads = [&](int column) {
		return bms_is_member(column - FirstLowInvalidHeapAttributeNumber, review.columns);
	};
	slot_getallattrs(slot);
	for (int i = 0; i < slot->tts_nvalid; i++) {
		const bool external = !slot->tts_isnull[i] && TupleDescAttr(slot->tts_tupleDescriptor, i)->attlen == -1 &&
							  VARATT_IS_EXTERNAL(DatumGetPointer(slot->tts_values[i]));
		if (!external || !(reads(i + 1) || reads(InvalidAttrNumber) /* the whole row */))
			continue;
		if (!row.live || !fetch_value(review, buffer, row.tuple, &slot->tts_values[i]))
			return false;
	}
	return true;
}

/* The marks that a row may need. If it is not live, an expression may fail on it and its
 * TOAST value may be gone; such a row keeps the marks until a later VACUUM. */
uint32 marks_needed(const TableReview &review, Buffer buffer, const RowVersion &row)
{
	const bool computed = review.info->ii_Expressions != NIL || review.predicate != nullptr;
	ExecStoreHeapTuple(row.tuple, review.slot, false);
	if (computed && !(row.live && fetch_values(review, buffer, row)))
		return kUnindexedKinds;
	if (!computed && review.unmet != kUnindexedNull && !fetch_values(review, buffer, row))
		return kUnindexedZeroNorm | kUnindexedHuge;
	if (!ExecQual(review.predicate, GetPerTupleExprContext(review.estate)))
		return 0;
	Datum values[INDEX_MAX_KEYS];
	bool is_null[INDEX_MAX_KEYS];
	FormIndexDatum(review.info, review.slot, review.estate, values, is_null);
	if (is_null[0])
		return kUnindexedNull;
	return review.unmet == kUnindexedNull ? 0
										  : unindexed_kind(review.format, value_from_datum(review.format, values[0]));
}

void review_page(TableReview &review, BlockNumber block, BufferAccessStrategy strategy)
{
	MemoryContext caller = MemoryContextSwitchTo(GetPerTupleMemoryContext(review.estate));
	RowVersion rows[MaxHeapTuplesPerPage];
	const Buffer buffer = ReadBufferExtended(review.table, MAIN_FORKNUM, block, RBM_NORMAL, strategy);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	const int count = copy_rows(review, buffer, rows);
	LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
	PAUSE_POINT("rows copied");
	for (int i = 0; i < count && review.unmet != 0; i++)
		review.unmet &= ~marks_needed(review, buffer, rows[i]);
	ReleaseBuffer(buffer);
	ExecClearTuple(review.slot);
	MemoryContextSwitchTo(caller);
	ResetPerTupleExprContext(review.estate);
}

Bitmapset *columns_read(const IndexInfo *info)
{
	const AttrNumber key = info->ii_IndexAttrNumbers[0];
	Bitmapset *columns =
		key != InvalidAttrNumber ? bms_make_singleton(key - FirstLowInvalidHeapAttributeNumber) : nullptr;
	pull_varattnos(reinterpret_cast<Node *>(info->ii_Expressions), 1, &columns);
	pull_varattnos(reinterpret_cast<Node *>(info->ii_Predicate), 1, &columns);
	return columns;
}

uint32 marks_without_rows(Relation table, Relation index, uint32 marks, BufferAccessStrategy strategy)
{
	/* Beforehand, so that fetch_value() waits for no relation while it has a page locked. */
	if (OidIsValid(table->rd_rel->reltoastrelid))
		pg::lock_toast_index(table->rd_rel->reltoastrelid);
	IndexInfo *info = BuildIndexInfo(index);
	EState *estate = CreateExecutorState();
	TableReview review = {
		.table = table,
		.format = read_meta(index).format,
		.info = info,
		.estate = estate,
		.predicate = ExecPrepareQual(info->ii_Predicate, estate),
		.slot = MakeSingleTupleTableSlot(RelationGetDescr(table), &TTSOpsHeapTuple),
		.columns = columns_read(info),
		.horizon = GetOldestNonRemovableTransactionId(table),
		.unmet = marks,
	};
	GetPerTupleExprContext(estate)->ecxt_scantuple = review.slot;
	pages::BufferReuse *reuse = pages::begin_buffer_reuse(table);
	/* From the end, where the rows are that still wait for their embeddings. */
	for (BlockNumber end = RelationGetNumberOfBlocks(table); end > 0 && review.unmet != 0; end--) {
		pg::vacuum_delay();
		review_page(review, end - 1, strategy);
		pages::reuse_buffers(reuse);
	}
	ExecDropSingleTupleTableSlot(review.slot);
	FreeExecutorState(estate);
	return review.unmet;
}

template <class Change> void change_marks(Relation index, Change change)
{
	change_meta(index, false, [&](MetaPage &meta) {
		uint32 &bits = meta.state.unindexed;
		bits = change(bits);
	});
}

} /* namespace */

void clear_stale_marks(Relation index, BufferAccessStrategy strategy)
{
	const uint32 marks = read_meta(index).state.unindexed & kUnindexedKinds;
	/* A snapshot that has expired may still count on a row that is gone. */
	if (marks == 0 || pg::snapshots_expire())
		return;
	Relation table = table_open(index->rd_index->indrelid, AccessShareLock);
	/* A user's function may fail in a parallel worker or under autovacuum's empty search_path, and
	 * then the table would never be vacuumed. */
	if (pg::is_heap(table) && pg::user_code_of(index).is_empty()) {
		change_marks(index, [marks](uint32 bits) { return bits | marks << kDoubtShift; });
		const uint32 stale = marks_without_rows(table, index, marks, strategy);
		PAUSE_POINT("marks reviewed");
		change_marks(index, [stale](uint32 bits) { return bits & kUnindexedKinds & ~(stale & bits >> kDoubtShift); });
	}
	table_close(table, AccessShareLock);
}

} /* namespace vecext::hnsw */
