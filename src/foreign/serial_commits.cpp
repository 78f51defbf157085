/*
 * serial_commits.cpp: see serial_commits.h.
 */
#include "foreign/serial_commits.h"

extern "C" {
#include "access/relation.h"
#include "access/table.h"
#include "storage/lock.h"
#include "storage/predicate.h"
#include "utils/acl.h"
#include "utils/rel.h"
#include "utils/snapmgr.h"
}

#include <span>

#include "foreign/aliases.h"

namespace vecext::foreign {

namespace {

bool holds_mode(const LockInstanceData &lock, LockTagType type, LOCKMODE mode)
{
	return lock.locktag.locktag_type == type && (lock.holdMask & LOCKBIT_ON(mode)) != 0;
}

/* A scan would find them by their rows. All prepared transactions have the pid 0, so one of them stands for all. */
void conflict_with_open_writers(Relation table, Snapshot snapshot)
{
	const LockData *status = GetLockStatusData();
	const std::span<const LockInstanceData> locks(status->locks, status->nelements);
	List *writers = NIL;
	for (const LockInstanceData &lock : locks)
		if (holds_mode(lock, LOCKTAG_RELATION, RowExclusiveLock) && lock.locktag.locktag_field1 == MyDatabaseId &&
			lock.locktag.locktag_field2 == RelationGetRelid(table))
			writers = lappend_int(writers, lock.pid);
	for (const LockInstanceData &lock : locks)
		if (holds_mode(lock, LOCKTAG_TRANSACTION, ExclusiveLock) && list_member_int(writers, lock.pid))
			CheckForSerializableConflictOut(table, lock.locktag.locktag_field1, snapshot);
}

/* Later writers meet the predicate lock. It comes first, so that no writer falls between the two steps. */
void declare_read(Relation table)
{
	PredicateLockRelation(table, GetTransactionSnapshot());
	conflict_with_open_writers(table, GetTransactionSnapshot());
}

/* Null if it has been dropped. */
Relation open_stand_in(Oid foreign_table, const RemoteTable &remote)
{
	const Oid view = view_named_as(remote);
	return try_relation_open(OidIsValid(view) ? view : foreign_table, AccessShareLock);
}

} /* namespace */

void declare_collection_read(Oid foreign_table, const RemoteTable &remote)
{
	if (Relation stand_in = open_stand_in(foreign_table, remote)) {
		PredicateLockRelation(stand_in, GetTransactionSnapshot());
		relation_close(stand_in, AccessShareLock);
	}
}

void declare_collection_write(Oid foreign_table, const RemoteTable &remote)
{
	if (Relation stand_in = open_stand_in(foreign_table, remote)) {
		CheckForSerializableConflictIn(stand_in, nullptr, InvalidBlockNumber);
		relation_close(stand_in, AccessShareLock);
	}
}

/* PostgreSQL would take a transaction without local writes for one that has read only from its snapshot. So this one
 * declares a write to the foreign table, where nobody holds a predicate lock. */
void declare_read_through(Oid foreign_table, const List *tables)
{
	if (Relation own = tables != NIL ? try_relation_open(foreign_table, AccessShareLock) : nullptr) {
		CheckForSerializableConflictIn(own, nullptr, InvalidBlockNumber);
		relation_close(own, NoLock);
	}
	for (int i = 0; i < list_length(tables); i++)
		if (Relation table = try_table_open(list_nth_oid(tables, i), AccessShareLock)) {
			declare_read(table);
			table_close(table, NoLock);
		}
}

VECEXT_FUNCTION(vecext_serial_read)
{
	Relation table = try_table_open(PG_GETARG_OID(0), AccessShareLock);
	if (table == nullptr)
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_TABLE), errmsg("relation with OID %u does not exist", PG_GETARG_OID(0))));
	if (const AclResult access = pg_class_aclcheck(RelationGetRelid(table), GetUserId(), ACL_SELECT);
		access != ACLCHECK_OK)
		aclcheck_error(access, OBJECT_TABLE, RelationGetRelationName(table));
	declare_read(table);
	table_close(table, NoLock);
	PG_RETURN_VOID();
}

} /* namespace vecext::foreign */
