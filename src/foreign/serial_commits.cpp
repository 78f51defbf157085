/*
 * serial_commits.cpp: makes a SERIALIZABLE commit of the wrapper known to PostgreSQL's own check of serializability.
 *
 * On a single node, vecextd writes such a commit in one SERIALIZABLE transaction (cluster/collection/rows/
 * row_transaction.h). But other sessions have answered its reads. So that transaction calls vecext_serial_read() for
 * the tables that were read, before the wrapper repeats its reads (serial_reads.h). It then conflicts with each writer
 * of a view whose commit that repetition may miss.
 */
#include "pg/compat.h"

extern "C" {
#include "access/table.h"
#include "storage/lock.h"
#include "storage/predicate.h"
#include "utils/acl.h"
#include "utils/rel.h"
#include "utils/snapmgr.h"
}

#include <span>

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

} /* namespace */

/* Later writers meet the predicate lock. It comes first, so that no writer falls between the two steps. */
VECEXT_FUNCTION(vecext_serial_read)
{
	Relation table = table_open(PG_GETARG_OID(0), AccessShareLock);
	if (const AclResult access = pg_class_aclcheck(RelationGetRelid(table), GetUserId(), ACL_SELECT);
		access != ACLCHECK_OK)
		aclcheck_error(access, OBJECT_TABLE, RelationGetRelationName(table));
	PredicateLockRelation(table, GetActiveSnapshot());
	conflict_with_open_writers(table, GetActiveSnapshot());
	table_close(table, NoLock);
	PG_RETURN_VOID();
}

} /* namespace vecext::foreign */
