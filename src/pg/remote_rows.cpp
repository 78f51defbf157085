/*
 * remote_rows.cpp: see remote_rows.h.
 */
#include "pg/remote_rows.h"

extern "C" {
#include "access/table.h"
#include "catalog/pg_namespace_d.h"
#include "utils/lsyscache.h"
}

namespace vecext::pg {

/* Citus lists its distributed, reference and managed local tables there, on every node. It does not list shards. */
bool is_sharded_by_citus(Oid table)
{
	const Oid catalog = get_relname_relid("pg_dist_partition", PG_CATALOG_NAMESPACE);
	if (!OidIsValid(catalog))
		return false;
	ScanKeyData key;
	ScanKeyInit(&key, get_attnum(catalog, "logicalrelid"), BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(table));
	const Oid index = get_relname_relid("pg_dist_partition_logical_relid_index", PG_CATALOG_NAMESPACE);
	Relation tables = table_open(catalog, AccessShareLock);
	SysScanDesc rows = systable_beginscan(tables, index, OidIsValid(index), nullptr, 1, &key);
	const bool is_listed = HeapTupleIsValid(systable_getnext(rows));
	systable_endscan(rows);
	table_close(tables, AccessShareLock);
	return is_listed;
}

} /* namespace vecext::pg */
