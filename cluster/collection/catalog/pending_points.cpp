/*
 * pending_points.cpp: see pending_points.h.
 */
#include "collection/catalog/pending_points.h"

#include <fmt/core.h>

#include "postgres/own_names.h"

namespace vecext::collection {

namespace {

constexpr char kCountPending[] = R"(
SELECT name, sum(pending)::bigint FROM (
	SELECT c.name, max(CASE m.amname WHEN 'hnsw' THEN {} ELSE {} END) AS pending
	FROM qdrant_storage.collections c JOIN qdrant_storage.shards s ON s.collection = c.number
		JOIN pg_class r ON r.relname = format('c%s_s%s', c.number, s.shard) AND r.relnamespace = 'qdrant_storage'::regnamespace
		JOIN pg_index x ON x.indrelid = r.oid AND x.indisvalid JOIN pg_class i ON i.oid = x.indexrelid
		JOIN pg_am m ON m.oid = i.relam AND m.amname IN ('hnsw', 'inverted')
	GROUP BY c.name, s.shard) AS of_shards
WHERE pending > 0 GROUP BY name)";

} /* namespace */

model::PendingPointCounts count_pending(postgres::Pool &pool, model::Deadline deadline)
{
	const std::string sql = fmt::format(kCountPending, postgres::own_call("hnsw_pending_rows(regclass)", {"i.oid"}),
										postgres::own_call("inverted_pending_rows(regclass)", {"i.oid"}));
	const postgres::Result rows =
		pool.run(deadline, [&](postgres::Connection &connection) { return connection.command(sql, deadline); });
	model::PendingPointCounts counts;
	for (int row = 0; row < rows.rows(); row++)
		counts[rows.text(row, 0)] = std::stoull(rows.text(row, 1));
	return counts;
}

} /* namespace vecext::collection */
