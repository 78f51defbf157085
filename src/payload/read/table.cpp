/*
 * table.cpp: see table.h.
 */
#include "payload/read/table.h"

extern "C" {
#include "access/visibilitymap.h"
#include "catalog/index.h"
#include "catalog/pg_am_d.h"
#include "catalog/pg_type_d.h"
#include "storage/predicate.h"
#include "utils/array.h"
#include "utils/lsyscache.h"
#include "utils/rls.h"
}

#include "payload/jsonb_view.h"
#include "pg/error.h"
#include "pg/remote_rows.h"
#include "pg/storage/shortcuts.h"

namespace vecext::payload {

namespace {

bool has_all_rows(Relation index)
{
	return index->rd_index->indisvalid && RelationGetIndexPredicate(index) == NIL;
}

bool is_partial_btree(Relation index)
{
	return index->rd_rel->relam == BTREE_AM_OID && index->rd_index->indisvalid && !has_all_rows(index);
}

/* False if the index may describe newer versions of rows than the snapshot sees. */
bool serves_snapshot(Relation index)
{
	return !index->rd_index->indcheckxmin ||
		   TransactionIdPrecedes(HeapTupleHeaderGetXmin(index->rd_indextuple->t_data), TransactionXmin);
}

bool is_readable_heap(Relation table)
{
	return pg::is_heap(table) && RelationIsScannable(table) && !RELATION_IS_OTHER_TEMP(table) &&
		   (RelationIsPermanent(table) || !RecoveryInProgress()) && !pg::is_sharded_by_citus(RelationGetRelid(table));
}

bool may_select(Oid table)
{
	return pg_class_aclcheck(table, GetUserId(), ACL_SELECT) == ACLCHECK_OK;
}

bool has_policy(Oid table)
{
	return check_enable_rls(table, InvalidOid, false) == RLS_ENABLED;
}

OffsetNumber last_offset_on(Page page)
{
	return std::min<OffsetNumber>(PageGetMaxOffsetNumber(page), MaxHeapTuplesPerPage);
}

Relation open_readable(Oid oid)
{
	if (!may_select(oid))
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_TABLE, get_rel_name(oid));
	Relation table = table_open(oid, AccessShareLock);
	if (has_policy(oid))
		ereport(ERROR, errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
				errmsg("this function would bypass the row-level security of \"%s\"", RelationGetRelationName(table)),
				errhint("Use payload_match() in an ordinary query."));
	if (!is_readable_heap(table))
		ereport(ERROR, errcode(ERRCODE_WRONG_OBJECT_TYPE),
				errmsg("\"%s\" is not a heap table that this session can read", RelationGetRelationName(table)),
				errhint("Use payload_match() in an ordinary query."));
	return table;
}

} /* namespace */

PayloadIndex open_payload_index(Oid oid)
{
	const char *name = get_rel_name(oid);
	if (get_rel_relkind(oid) == RELKIND_PARTITIONED_INDEX)
		ereport(ERROR, errcode(ERRCODE_WRONG_OBJECT_TYPE), errmsg("index \"%s\" is partitioned", name),
				errhint("Name the index of a partition, or use payload_match() in an ordinary query."));
	if (get_rel_relkind(oid) != RELKIND_INDEX)
		ereport(ERROR, errcode(ERRCODE_WRONG_OBJECT_TYPE), errmsg("\"%s\" is not an index", name ? name : "-"));
	LockRelationOid(IndexGetRelation(oid, false), AccessShareLock);
	return describe_index(index_open(oid, AccessShareLock));
}

void require_all_rows(Relation index)
{
	if (!has_all_rows(index))
		ereport(ERROR, errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				errmsg("index \"%s\" does not have all rows", RelationGetRelationName(index)));
}

bool can_read_directly(Oid oid)
{
	Relation table = table_open(oid, AccessShareLock);
	const bool readable = may_select(oid) && !has_policy(oid) && is_readable_heap(table);
	table_close(table, NoLock);
	return readable;
}

PayloadTable::PayloadTable(Oid table, const char *column)
	: relation_(open_readable(table)), column_(get_attnum(table, column))
{
	if (column_ <= 0 || getBaseType(get_atttype(table, column_)) != JSONBOID)
		ereport(ERROR, errcode(ERRCODE_UNDEFINED_COLUMN),
				errmsg("\"%s\" has no jsonb column \"%s\"", RelationGetRelationName(relation_), column));
	if (const char kind = get_attgenerated(table, column_); kind != '\0' && kind != ATTRIBUTE_GENERATED_STORED)
		ereport(ERROR, errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				errmsg("this function cannot read the virtual column \"%s\" of \"%s\"", column,
					   RelationGetRelationName(relation_)),
				errhint("Use payload_match() in an ordinary query."));
	/* An insert that this lock does not catch lies within the blocks. */
	PredicateLockRelation(relation_, heap_.snapshot());
	blocks_ = RelationGetNumberOfBlocks(relation_);
	visible_ = RowSet(blocks_);
	payload_context_ = AllocSetContextCreate(CurrentMemoryContext, "payload of a row", ALLOCSET_DEFAULT_SIZES);
	open_indexes();
}

void PayloadTable::open_indexes()
{
	ListCell *cell;
	foreach (cell, RelationGetIndexList(relation_)) {
		Relation index = index_open(lfirst_oid(cell), AccessShareLock);
		const PayloadIndex described = describe_index(index);
		const bool is_key = index->rd_index->indisprimary && index->rd_index->indnkeyatts == 1;
		const bool is_of_payload = pg::storage_shortcuts && described.path != nullptr && described.column() == column_;
		if (pg::storage_shortcuts && is_partial_btree(index) && serves_snapshot(index))
			partial_.push_back(index);
		else if ((!is_key && !is_of_payload) || !has_all_rows(index) || !serves_snapshot(index))
			index_close(index, NoLock);
		else if (is_key)
			primary_key_ = index;
		else
			indexes_.push_back(described);
	}
}

void PayloadTable::close()
{
	heap_.close();
	for (const MapPage &page : map_)
		if (BufferIsValid(page.buffer))
			ReleaseBuffer(page.buffer);
	for (const PayloadIndex &index : indexes_)
		index_close(index.relation, NoLock);
	for (Relation index : partial_)
		index_close(index, NoLock);
	if (primary_key_ != nullptr)
		index_close(primary_key_, NoLock);
	table_close(relation_, NoLock);
	MemoryContextDelete(payload_context_);
}

/* The bits are read in place, because a call for each row would cost more than decoding it. */
void PayloadTable::pin_map(MapPage &page, uint32 number)
{
	static_assert(BITS_PER_HEAPBLOCK * kBlocksPerMapByte == BITS_PER_BYTE && VISIBILITYMAP_ALL_VISIBLE == 1);
	if (!pg::snapshots_expire())
		visibilitymap_get_status(relation_, number * kBlocksPerMapPage, &page.buffer);
	page.number = number;
	page.bits =
		BufferIsValid(page.buffer) ? reinterpret_cast<uint8 *>(PageGetContents(BufferGetPage(page.buffer))) : nullptr;
}

OffsetNumber PayloadTable::last_offset(BlockNumber block)
{
	CHECK_FOR_INTERRUPTS();
	const OffsetNumber last = last_offset_on(heap_.lock(block));
	heap_.unlock();
	return last;
}

inline bool PayloadTable::fetch_locked(OffsetNumber offset)
{
	return heap_.find(offset, &tuple_) && !heap_attisnull(&tuple_, column_, RelationGetDescr(relation_));
}

bool PayloadTable::fetch(Row row)
{
	CHECK_FOR_INTERRUPTS();
	heap_.lock(block_of(row));
	const bool found = fetch_locked(offset_of(row));
	heap_.unlock();
	return found;
}

const Jsonb *PayloadTable::payload()
{
	bool is_null;
	MemoryContextReset(payload_context_);
	MemoryContext caller = MemoryContextSwitchTo(payload_context_);
	const Jsonb *payload =
		detoasted_payload(pg::column_of_row(&tuple_, column_, RelationGetDescr(relation_), &is_null));
	MemoryContextSwitchTo(caller);
	return payload;
}

bool PayloadTable::satisfies(const filter::Condition &condition)
{
	const JsonbView view(payload());
	bool result = false;
	pg::raise_if_error(pg::guarded([&] {
		result = filter::evaluate(condition, view);
		return Status::ok();
	}));
	return result;
}

bool PayloadTable::is_visible(Row row)
{
	const BlockNumber block = block_of(row);
	if (!knows_all_visible_ && !visible_.has(row_at(block, 0))) {
		visible_.add(row_at(block, 0));
		CHECK_FOR_INTERRUPTS();
		Page page = heap_.lock(block);
		const OffsetNumber last = last_offset_on(page);
		for (OffsetNumber offset = FirstOffsetNumber; offset <= last; offset++)
			__builtin_prefetch(page + ItemIdGetOffset(PageGetItemId(page, offset)));
		for (OffsetNumber offset = FirstOffsetNumber; offset <= last; offset++)
			if (fetch_locked(offset))
				visible_.add(row_at(block, offset));
		heap_.unlock();
	}
	return visible_.has(row);
}

void PayloadTable::learn_visible(RowSet rows, const RowSet &doubtful, uint64 surplus)
{
	RowSet invisible(blocks_);
	for (BlockNumber block = blocks_; block > 0 && surplus > 0; block--)
		doubtful.for_each_of_block(block - 1, [&](Row row) {
			if (surplus > 0 && !is_visible(row)) {
				invisible.add(row);
				surplus--;
			}
		});
	rows.subtract(invisible);
	visible_ = rows;
	knows_all_visible_ = true;
}

BlockNumber PayloadTable::unvacuumed_blocks() const
{
	BlockNumber vacuumed = 0;
	visibilitymap_count(relation_, &vacuumed, nullptr);
	return blocks_ - Min(vacuumed, blocks_);
}

Datum PayloadTable::tids_of(const RowSet &rows)
{
	auto tids = new_vector<ItemPointerData>();
	for_each_of(rows, [&](Row row) {
		if (fetch(row))
			tids.push_back(tuple_.t_self);
	});
	auto datums = new_vector<Datum>();
	for (ItemPointerData &tid : tids)
		datums.push_back(PointerGetDatum(&tid));
	return PointerGetDatum(construct_array(datums.begin(), static_cast<int>(datums.size()), TIDOID,
										   sizeof(ItemPointerData), false, TYPALIGN_SHORT));
}

const PayloadIndex *PayloadTable::index_of(const Field &field) const
{
	for (const PayloadIndex &index : indexes_)
		if (index.field.type == field.type && index.field.path == field.path)
			return &index;
	return nullptr;
}

} /* namespace vecext::payload */
