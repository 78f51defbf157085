/*
 * cache_use.cpp: see cache_use.h.
 */
#include "collection/catalog/cache_use.h"

#include <fmt/core.h>

#include "postgres/own_names.h"

namespace vecext::collection {

namespace {

constexpr char kCopyStats[] = "hnsw_copy_stats(regclass)";

constexpr char kCacheUse[] = R"(
SELECT blks_hit, blks_read, (
	SELECT coalesce(sum({}), 0) FROM pg_class i JOIN pg_am m ON m.oid = i.relam JOIN pg_index x ON x.indexrelid = i.oid
	WHERE i.relnamespace = 'qdrant_storage'::regnamespace AND m.amname = 'hnsw' AND x.indisvalid)
FROM pg_stat_database WHERE datname = current_database())";

} /* namespace */

model::CacheFigures read_cache_use(postgres::Pool &pool, model::Deadline deadline)
{
	const std::string sql = fmt::format(
		kCacheUse, postgres::has_own(kCopyStats) ? "(" + postgres::own_call(kCopyStats, {"i.oid"}) + ").bytes" : "0");
	const postgres::Result row =
		pool.run(deadline, [&](postgres::Connection &connection) { return connection.command(sql, deadline); });
	return {std::stoull(row.text(0, 0)), std::stoull(row.text(0, 1)), std::stoull(row.text(0, 2))};
}

} /* namespace vecext::collection */
