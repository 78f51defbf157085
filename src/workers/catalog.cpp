/*
 * catalog.cpp: see catalog.h.
 */
#include <algorithm>

#include "workers/catalog.h"

extern "C" {
#include "access/heapam.h"
#include "access/table.h"
#include "access/tableam.h"
#include "access/transam.h"
#include "access/xact.h"
#include "catalog/pg_database.h"
#include "lib/stringinfo.h"
#include "miscadmin.h"
#include "postmaster/bgworker.h"
}

namespace vecext::workers {

namespace {

/* Collects an item for each row of a catalog for which convert(row, &item) is true. */
template <class Item, class Row, class Convert> std::span<Item> collect_rows(Oid catalog_id, Convert convert)
{
	StringInfoData items;
	initStringInfo(&items);
	MemoryContext caller = CurrentMemoryContext;
	const bool needs_transaction = !IsTransactionState();
	if (needs_transaction)
		StartTransactionCommand();
	Relation catalog = table_open(catalog_id, AccessShareLock);
	TableScanDesc scan = table_beginscan_catalog(catalog, 0, nullptr);
	while (HeapTuple row = heap_getnext(scan, ForwardScanDirection))
		if (Item item = {}; convert(*reinterpret_cast<const Row *>(GETSTRUCT(row)), &item))
			appendBinaryStringInfo(&items, reinterpret_cast<const char *>(&item), sizeof item);
	table_endscan(scan);
	table_close(catalog, AccessShareLock);
	if (needs_transaction)
		CommitTransactionCommand();
	MemoryContextSwitchTo(caller);
	return {reinterpret_cast<Item *>(items.data), items.len / sizeof(Item)};
}

} /* namespace */

void connect_launcher()
{
	if (!IsInitProcessingMode())
		return;
	MemoryContext caller = MemoryContextSwitchTo(TopMemoryContext);
	BackgroundWorkerInitializeConnection(nullptr, nullptr, 0);
	MemoryContextSwitchTo(caller);
}

std::span<Database> list_databases()
{
	constexpr int kInvalidDatabase = -2; /* the connection limit of one whose DROP was interrupted */
	connect_launcher();
	const auto databases = collect_rows<Database, FormData_pg_database>(
		DatabaseRelationId, [](const FormData_pg_database &row, Database *database) {
			*database = {row.oid, row.datallowconn && row.datconnlimit != kInvalidDatabase, row.datistemplate};
			return true;
		});
	std::ranges::sort(databases, {}, &Database::id);
	return databases;
}

std::span<Oid> list_indexes()
{
	const auto indexes = collect_rows<Oid, FormData_pg_class>(RelationRelationId, [](const auto &row, Oid *index) {
		*index = row.oid;
		return row.relkind == RELKIND_INDEX && row.relpersistence != RELPERSISTENCE_TEMP &&
			   row.relam >= FirstNormalObjectId;
	});
	std::ranges::sort(indexes);
	return indexes;
}

} /* namespace vecext::workers */
