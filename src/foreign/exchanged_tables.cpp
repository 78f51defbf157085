/*
 * exchanged_tables.cpp: see exchanged_tables.h.
 */
#include "foreign/exchanged_tables.h"

extern "C" {
#include "access/genam.h"
#include "access/htup_details.h"
#include "access/table.h"
#include "catalog/namespace.h"
#include "catalog/pg_class.h"
#include "executor/executor.h"
#include "utils/fmgroids.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"
}

#include "foreign/options.h"

namespace vecext::foreign {

namespace {

bool had_name_in(Snapshot snapshot, Oid table, const char *name)
{
	ScanKeyData key;
	ScanKeyInit(&key, Anum_pg_class_oid, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(table));
	Relation catalog = table_open(RelationRelationId, AccessShareLock);
	SysScanDesc scan = systable_beginscan(catalog, ClassOidIndexId, true, snapshot, 1, &key);
	HeapTuple row = systable_getnext(scan);
	const bool had_name = row && strcmp(NameStr(reinterpret_cast<Form_pg_class>(GETSTRUCT(row))->relname), name) == 0;
	systable_endscan(scan);
	table_close(catalog, AccessShareLock);
	return had_name;
}

/* Nearly every table's row in pg_class is older than the snapshot, so that is tested first. */
void refuse_newer_table(Oid table, Snapshot snapshot)
{
	HeapTuple row = SearchSysCache1(RELOID, ObjectIdGetDatum(table));
	if (!row)
		return;
	const auto *form = reinterpret_cast<Form_pg_class>(GETSTRUCT(row));
	if (!TransactionIdPrecedes(HeapTupleHeaderGetXmin(row->t_data), snapshot->xmin) &&
		form->relnamespace == get_namespace_oid(kShardSchema, true) &&
		!had_name_in(snapshot, table, NameStr(form->relname)))
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("table \"%s\" of a collection was created or restored since the transaction's snapshot",
							   NameStr(form->relname)),
						errhint("Try the transaction again.")));
	ReleaseSysCache(row);
}

} /* namespace */

void refuse_exchanged_tables(const QueryDesc *query)
{
	if (query->snapshot && IsMVCCSnapshot(query->snapshot)) {
		ListCell *cell;
		foreach (cell, query->plannedstmt->rtable) {
			const auto *entry = lfirst_node(RangeTblEntry, cell);
			if (entry->rtekind == RTE_RELATION && entry->relkind == RELKIND_RELATION)
				refuse_newer_table(entry->relid, query->snapshot);
		}
	}
}

} /* namespace vecext::foreign */
