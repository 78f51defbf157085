/*
 * inspect.cpp: see inspect.h.
 */
#include "pages/inspect.h"

extern "C" {
#include "access/relation.h"
#include "access/table.h"
#include "access/xlog.h"
#include "catalog/index.h"
#include "catalog/pg_authid_d.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
}

namespace vecext::pages {

namespace {

void check_index(Relation relation, const IndexMethod &method)
{
	if (relation->rd_rel->relkind == RELKIND_PARTITIONED_INDEX)
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("\"%s\" is a partitioned index", RelationGetRelationName(relation)),
						errhint("Name the index of a partition instead.")));
	if (!is_index_of(relation, method))
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("\"%s\" is not an %s index", RelationGetRelationName(relation), method.name)));
	if (RELATION_IS_OTHER_TEMP(relation))
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED), errmsg("cannot access temporary indexes of other sessions")));
	if (!relation->rd_index->indisvalid)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("index \"%s\" is not valid", RelationGetRelationName(relation)),
						errhint("Its CREATE INDEX CONCURRENTLY did not come to an end: REINDEX or drop it.")));
}

void check_permission(Oid index)
{
	if (!pg::object_ownercheck_relation(index) && !has_privs_of_role(GetUserId(), ROLE_PG_READ_ALL_STATS))
		aclcheck_error(ACLCHECK_NOT_OWNER, OBJECT_INDEX, get_rel_name(index));
}

} /* namespace */

InspectedIndex open_described(Oid index_oid, const IndexMethod &method, LOCKMODE lock)
{
	InspectedIndex inspected = {};
	inspected.lock = lock;
	check_permission(index_oid); /* before a lock that others would feel */
	/* The table first, as everyone locks; it is looked up again once it is locked. */
	const Oid heap_oid = IndexGetRelation(index_oid, true);
	inspected.heap = OidIsValid(heap_oid) ? table_open(heap_oid, lock) : nullptr;
	inspected.index = relation_open(index_oid, lock);
	check_index(inspected.index, method);
	if (inspected.heap == nullptr || heap_oid != IndexGetRelation(index_oid, false))
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_TABLE), errmsg("could not open parent table of index \"%s\"",
																 RelationGetRelationName(inspected.index))));
	return inspected;
}

InspectedIndex open_inspected(Oid index_oid, LOCKMODE lock, const IndexMethod &method)
{
	InspectedIndex inspected = open_described(index_oid, method, lock);
	inspected.as_owner = pg::become_owner(inspected.heap, inspected.index);
	return inspected;
}

void close_inspected(const InspectedIndex &inspected)
{
	relation_close(inspected.index, NoLock);
	table_close(inspected.heap, NoLock);
	if (inspected.as_owner != nullptr)
		pg::stop_being_owner(inspected.as_owner);
}

Relation open_to_merge(Oid relid, const IndexMethod &method)
{
	if (RecoveryInProgress())
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE), errmsg("recovery is in progress"),
						errhint("Pending rows cannot be merged on a standby.")));
	Relation index = try_relation_open(relid, RowExclusiveLock);
	if (index == nullptr)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_TABLE), errmsg("there is no relation with OID %u", relid)));
	check_index(index, method);
	if (!pg::object_ownercheck_relation(relid))
		aclcheck_error(ACLCHECK_NOT_OWNER, OBJECT_INDEX, RelationGetRelationName(index));
	return index;
}

bool line_pointer_in_use(Relation heap, const ItemPointerData &tid)
{
	const BlockNumber block = ItemPointerGetBlockNumber(&tid);
	if (block >= RelationGetNumberOfBlocks(heap))
		return false;
	Buffer buffer = ReadBuffer(heap, block);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	Page page = BufferGetPage(buffer);
	const bool used = !PageIsNew(page) && tid.ip_posid >= FirstOffsetNumber &&
					  tid.ip_posid <= PageGetMaxOffsetNumber(page) && ItemIdIsUsed(PageGetItemId(page, tid.ip_posid));
	UnlockReleaseBuffer(buffer);
	return used;
}

void copy_page(Relation index, BlockNumber block, BufferAccessStrategy strategy, char *copy)
{
	Buffer buffer = ReadBufferExtended(index, MAIN_FORKNUM, block, RBM_NORMAL, strategy);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	memcpy(copy, BufferGetPage(buffer), BLCKSZ);
	UnlockReleaseBuffer(buffer);
}

} /* namespace vecext::pages */
