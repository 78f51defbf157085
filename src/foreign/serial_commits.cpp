/*
 * serial_commits.cpp: see serial_commits.h.
 */
#include "foreign/serial_commits.h"

extern "C" {
#include "access/genam.h"
#include "access/htup_details.h"
#include "access/relation.h"
#include "access/table.h"
#include "access/xact.h"
#include "catalog/index.h"
#include "catalog/namespace.h"
#include "catalog/objectaddress.h"
#include "catalog/pg_depend.h"
#include "catalog/pg_rewrite.h"
#include "common/hashfn.h"
#include "storage/lock.h"
#include "storage/predicate.h"
#include "storage/predicate_internals.h"
#include "storage/proc.h"
#include "utils/acl.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/snapmgr.h"
}

#include <algorithm>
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

/* The places of hashes come after these. Everybody who touches a point locks kAnyPoint. */
enum : uint32 { kAnyPoint, kAllPoints, kFirstHash };

BlockNumber page_of(Touch touch, uint32 place)
{
	return 2 * place + static_cast<uint32>(touch);
}

void follow_earlier(Relation stand_in, Touch theirs, const TouchedPoints &points)
{
	CheckForSerializableConflictIn(stand_in, nullptr, page_of(theirs, points.is_all ? kAnyPoint : kAllPoints));
	for (uint32 i = 0; i < points.count && !points.is_all; i++)
		CheckForSerializableConflictIn(stand_in, nullptr, page_of(theirs, points.hashes[i]));
}

void declare_touch_at(Oid relation, Touch touch, const TouchedPoints &points)
{
	Relation stand_in = try_relation_open(relation, AccessShareLock);
	if (stand_in == nullptr)
		return;
	const auto lock = [&](uint32 place) {
		PredicateLockPage(stand_in, page_of(touch, place), GetTransactionSnapshot());
	};
	lock(kAnyPoint);
	if (points.is_all)
		lock(kAllPoints);
	else
		std::ranges::for_each(std::span(points.hashes).first(points.count), lock);
	follow_earlier(stand_in, Touch::kWrite, points);
	if (touch == Touch::kWrite)
		follow_earlier(stand_in, Touch::kRead, points);
	relation_close(stand_in, AccessShareLock);
}

/* Unlike ordinary locks, these outlast a rollback to a savepoint. A lock on an index counts for its table. */
List *tables_with_own_predicate_locks()
{
	VirtualTransactionId own;
	GET_VXID_FROM_PGPROC(own, *MyProc);
	const PredicateLockData *status = GetPredicateLockStatusData();
	List *tables = NIL;
	for (int i = 0; i < status->nelements; i++)
		if (VirtualTransactionIdEquals(status->xacts[i].vxid, own)) {
			const Oid relation = GET_PREDICATELOCKTARGETTAG_RELATION(status->locktags[i]);
			const Oid indexed = IndexGetRelation(relation, true);
			tables = list_append_unique_oid(tables, OidIsValid(indexed) ? indexed : relation);
		}
	return tables;
}

/* Null unless PostgreSQL checks this transaction. */
SERIALIZABLEXACT *own_serial_state()
{
	return static_cast<SERIALIZABLEXACT *>(ShareSerializableXact());
}

bool has_overwritten_read()
{
	const SERIALIZABLEXACT *own = own_serial_state();
	if (own == nullptr)
		return false;
	LWLockAcquire(SerializableXactHashLock, LW_SHARED);
	const bool has = (own->flags & SXACT_FLAG_SUMMARY_CONFLICT_OUT) != 0 || !pg::is_empty_list(&own->outConflicts);
	LWLockRelease(SerializableXactHashLock);
	return has;
}

bool is_below_view(Oid table, Oid schema)
{
	Relation dependencies = table_open(DependRelationId, AccessShareLock);
	Relation rules = table_open(RewriteRelationId, AccessShareLock);
	ScanKeyData keys[2];
	ScanKeyInit(&keys[0], Anum_pg_depend_refclassid, BTEqualStrategyNumber, F_OIDEQ, RelationRelationId);
	ScanKeyInit(&keys[1], Anum_pg_depend_refobjid, BTEqualStrategyNumber, F_OIDEQ, table);
	SysScanDesc scan = systable_beginscan(dependencies, DependReferenceIndexId, true, nullptr, lengthof(keys), keys);
	bool is_below = false;
	while (HeapTuple row = is_below ? nullptr : systable_getnext(scan)) {
		const auto *user = reinterpret_cast<Form_pg_depend>(GETSTRUCT(row));
		HeapTuple rule = user->classid == RewriteRelationId
							 ? get_catalog_object_by_oid(rules, Anum_pg_rewrite_oid, user->objid)
							 : nullptr;
		const Oid view = rule ? reinterpret_cast<Form_pg_rewrite>(GETSTRUCT(rule))->ev_class : InvalidOid;
		is_below = get_rel_namespace(view) == schema;
	}
	systable_endscan(scan);
	table_close(rules, AccessShareLock);
	table_close(dependencies, AccessShareLock);
	return is_below;
}

} /* namespace */

void TouchedPoints::add(const IdBytes &id)
{
	const uint32 hash = kFirstHash + hash_bytes(id.data(), static_cast<int>(id.size())) / 4;
	if (is_all || std::ranges::count(std::span(hashes).first(count), hash) > 0)
		return;
	is_all = count == hashes.size();
	if (!is_all)
		hashes[count++] = hash;
}

void declare_touch(Oid foreign_table, const RemoteTable &remote, Touch touch, const TouchedPoints &points)
{
	const Oid view = view_named_as(remote);
	declare_touch_at(OidIsValid(view) ? view : foreign_table, touch, points);
}

bool is_checked_as_writer()
{
	return own_serial_state() != nullptr && (own_serial_state()->flags & SXACT_FLAG_READ_ONLY) == 0;
}

bool uses_tables_serially()
{
	return TransactionIdIsValid(GetTopTransactionIdIfAny()) || tables_with_own_predicate_locks() != NIL;
}

bool has_read_views()
{
	const Oid schema = get_namespace_oid(kViewSchema, true);
	const List *tables = OidIsValid(schema) ? tables_with_own_predicate_locks() : NIL;
	for (int i = 0; i < list_length(tables); i++)
		if (is_below_view(list_nth_oid(tables, i), schema))
			return true;
	return false;
}

void refuse_overwritten_reads()
{
	if (has_overwritten_read())
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("could not serialize access due to a concurrent change of rows that were read"),
						errhint("The transaction might succeed if retried.")));
}

void declare_read_through(const List *tables)
{
	for (int i = 0; i < list_length(tables); i++)
		if (Relation table = try_table_open(list_nth_oid(tables, i), AccessShareLock)) {
			declare_read(table);
			table_close(table, AccessShareLock);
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
