/*
 * dropped_columns.cpp: see dropped_columns.h.
 */
#include "collection/catalog/dropped_columns.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

namespace vecext::collection {

namespace {

/* It returns the name of the type point_id if the columns are missing. */
constexpr char kTypeOfMissingColumns[] = R"(
SELECT pg_catalog.format_type('{}'::pg_catalog.oid, NULL::integer)
WHERE NOT EXISTS (SELECT FROM pg_catalog.pg_attribute
	WHERE attrelid OPERATOR(pg_catalog.=) 'qdrant_storage.backlog'::pg_catalog.regclass::pg_catalog.oid
		AND attname OPERATOR(pg_catalog.=) 'id'::pg_catalog.name))";

/* These are the columns of format 4 in storage_upgrade.cpp. Inserts into the journal rely on their order.
 * Rows exist only if an extension before 0.5.0 was dropped together with collections. Their ids are gone. */
constexpr char kRestoreColumns[] = R"(
DELETE FROM qdrant_storage.journal;
DELETE FROM qdrant_storage.backlog;
ALTER TABLE qdrant_storage.shards ADD COLUMN copy_from {0};
ALTER TABLE qdrant_storage.journal ADD COLUMN ids {0}[] NOT NULL, ADD COLUMN missing {0}, ADD COLUMN resume {0};
ALTER TABLE qdrant_storage.backlog ADD COLUMN id {0} NOT NULL, ADD PRIMARY KEY (collection, shard, id))";

} /* namespace */

void restore_dropped_columns(postgres::Connection &connection)
{
	const postgres::Result type = connection.command(fmt::format(kTypeOfMissingColumns, connection.types().point_id));
	if (type.rows() == 0)
		return;
	spdlog::warn("the extension has been dropped since the last start, so the catalog gets its columns back");
	connection.command(fmt::format(kRestoreColumns, type.text(0, 0)));
}

} /* namespace vecext::collection */
