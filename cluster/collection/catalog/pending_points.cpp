/*
 * pending_points.cpp: see pending_points.h.
 */
#include "collection/catalog/pending_points.h"

#include <spdlog/spdlog.h>

#include "postgres/fail_fast.h"

namespace vecext::collection {

namespace {

constexpr std::chrono::seconds kPendingPeriod{15}, kPendingPatience{1}, kPendingLifetime{300};

constexpr char kCountPending[] = R"(
SELECT name, sum(pending)::bigint FROM (
	SELECT c.name, max(CASE m.amname WHEN 'hnsw' THEN hnsw_pending_rows(i.oid) ELSE inverted_pending_rows(i.oid) END) AS pending
	FROM qdrant_storage.collections c JOIN qdrant_storage.shards s ON s.collection = c.number
		JOIN pg_class r ON r.relname = format('c%s_s%s', c.number, s.shard) AND r.relnamespace = 'qdrant_storage'::regnamespace
		JOIN pg_index x ON x.indrelid = r.oid AND x.indisvalid JOIN pg_class i ON i.oid = x.indexrelid
		JOIN pg_am m ON m.oid = i.relam AND m.amname IN ('hnsw', 'inverted')
	GROUP BY c.name, s.shard) AS of_shards
WHERE pending > 0 GROUP BY name)";

model::PendingPointCounts count_pending(postgres::Pool &pool)
{
	const postgres::FailFast fail_fast;
	const model::Deadline deadline(std::chrono::steady_clock::now() + kPendingPatience);
	const postgres::Result rows = pool.run(
		deadline, [&](postgres::Connection &connection) { return connection.command(kCountPending, deadline); });
	model::PendingPointCounts counts;
	for (int row = 0; row < rows.rows(); row++)
		counts[rows.text(row, 0)] = std::stoull(rows.text(row, 1));
	return counts;
}

bool try_count_pending(postgres::Pool &pool, model::PendingPointCounts *counts)
{
	try {
		*counts = count_pending(pool);
		return true;
	} catch (const model::Error &error) {
		spdlog::debug("pending points cannot be counted: {}", error.what());
		return false;
	}
}

} /* namespace */

/* Others get the old counts meanwhile. */
std::optional<model::PendingPointCounts> PendingPoints::read(postgres::Pool &pool)
{
	std::unique_lock lock(mutex_);
	const auto now = std::chrono::steady_clock::now();
	if (now < fresh_until_)
		return counts_;
	fresh_until_ = now + kPendingPeriod;
	lock.unlock();
	model::PendingPointCounts counts;
	const bool is_known = try_count_pending(pool, &counts);
	lock.lock();
	if (is_known) {
		counts_ = std::move(counts);
		usable_until_ = now + kPendingLifetime;
	} else if (now > usable_until_) {
		counts_.reset();
	}
	return counts_;
}

} /* namespace vecext::collection */
