/*
 * snapshot_reads.cpp: see snapshot_reads.h.
 */
#include "foreign/snapshot_reads.h"

extern "C" {
#include "access/genam.h"
#include "access/relscan.h"
#include "access/stratnum.h"
#include "access/table.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/typcache.h"
}

#include "foreign/first_reads.h"
#include "foreign/own_tables.h"
#include "foreign/transaction.h"
#include "foreign/view_plans.h"
#include "pg/arena.h"

namespace vecext::foreign {

namespace {

List *views_read; /* of Oids, in TopTransactionContext; only on a peer */

/* Returns InvalidOid for a relation that does not have the form of a shard's table. */
Oid index_of_ids(Relation table, const SpecialColumns &columns)
{
	if (table->rd_rel->relkind != RELKIND_RELATION || columns.id == 0 || columns.version == 0)
		return InvalidOid;
	const char *type = listed_type(TupleDescAttr(RelationGetDescr(table), columns.id - 1)->atttypid);
	list_free(RelationGetIndexList(table)); /* it sets rd_pkindex */
	return type && strcmp(type, "point_id") == 0 ? table->rd_pkindex : InvalidOid;
}

/* False for a table that is no shard. A scan under the transaction's snapshot would take predicate locks, and the
 * node's own write would meet them. */
bool add_snapshot_versions(Relation table, std::span<const IdBytes> ids, ArenaVector<StoredVersion> *found)
{
	TupleDesc shape = RelationGetDescr(table);
	const SpecialColumns columns(shape);
	const Oid index = index_of_ids(table, columns);
	if (!OidIsValid(index))
		return false;
	const Oid type = TupleDescAttr(shape, columns.id - 1)->atttypid;
	const RegProcedure equals = get_opcode(lookup_type_cache(type, TYPECACHE_EQ_OPR)->eq_opr);
	for (const IdBytes &id : ids) {
		ScanKeyData key;
		ScanKeyInit(&key, columns.id, BTEqualStrategyNumber, equals, value_of_id(view_of_id(id), type));
		SysScanDesc scan = systable_beginscan(table, index, true, SnapshotAny, 1, &key);
		bool is_null = false;
		while (HeapTuple row = systable_getnext(scan))
			if (table_tuple_satisfies_snapshot(table, scan->slot, GetTransactionSnapshot()))
				found->push_back({{id, 0}, DatumGetUInt64(heap_getattr(row, columns.version, shape, &is_null)), 0});
		systable_endscan(scan);
	}
	return true;
}

} /* namespace */

void note_snapshot_read(Oid table)
{
	const char *name = remembers_reads() ? get_rel_name(table) : nullptr;
	const Oid view = name ? get_relname_relid(name, get_namespace_oid(kViewSchema, true)) : InvalidOid;
	if (!OidIsValid(view))
		return;
	follow_transaction();
	MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
	views_read = list_append_unique_oid(views_read, view);
	MemoryContextSwitchTo(before);
}

std::optional<std::span<const StoredVersion>> versions_in_snapshot(const RemoteTable &table,
																   std::span<const IdBytes> ids)
{
	const List *shards = IsolationUsesXactSnapshot() ? tables_in_snapshot(table, views_read) : NIL;
	if (shards == NIL)
		return std::nullopt;
	ArenaVector<StoredVersion> then;
	then.init(pg::context_arena(CurrentMemoryContext), ids.size());
	bool has_shard = false;
	for (int i = 0; i < list_length(shards); i++)
		if (Relation shard = try_table_open(list_nth_oid(shards, i), AccessShareLock)) {
			has_shard = add_snapshot_versions(shard, ids, &then) || has_shard;
			table_close(shard, AccessShareLock);
		}
	std::ranges::sort(then, {}, &StoredVersion::rank);
	return has_shard ? std::optional<std::span<const StoredVersion>>(then) : std::nullopt;
}

void require_same_versions(const RemoteTable &table, std::span<const StoredVersion> then,
						   std::span<const StoredVersion> now)
{
	const auto rest = std::ranges::mismatch(then, now, {}, &StoredVersion::rank, &StoredVersion::rank);
	if (rest.in1 != then.end() && (rest.in2 == now.end() || rest.in1->id() < rest.in2->id()))
		refuse_changed_point(table, rest.in1->id());
	if (rest.in2 != now.end())
		refuse_changed_point(table, rest.in2->id());
}

void refuse_serial_snapshot_reads()
{
	if (!IsolationIsSerializable() || views_read == NIL)
		return;
	renew_all_plans(PlanSource::kLocalTables);
	ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					errmsg("a collection was read by a plan that was made for another isolation level"),
					errhint("Try the transaction again.")));
}

void end_snapshot_reads()
{
	views_read = NIL;
}

} /* namespace vecext::foreign */
