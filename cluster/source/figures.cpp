/*
 * figures.cpp: see figures.h.
 */
#include "source/figures.h"

namespace vecext::source {

namespace {

/* A worker that fails starts again every few seconds, and lives for a moment. */
constexpr char kSubscriptionFigures[] = R"sql(
SELECT s.subname::text, EXISTS (SELECT FROM pg_stat_subscription WHERE subid = s.oid AND relid IS NULL AND received_lsn IS NOT NULL),
	apply_error_count + sync_error_count
FROM pg_subscription s JOIN pg_stat_subscription_stats ON subid = s.oid
WHERE subdbid = (SELECT oid FROM pg_database WHERE datname = current_database()))sql";

constexpr char kSourceFigures[] = R"sql(
SELECT coalesce(extract(epoch FROM max(lag)), 0)::bigint, coalesce(max(retained_bytes), 0), bool_or(is_stalled)
FROM qdrant_storage.describe_source() WHERE state <> 'left' HAVING count(*) > 0)sql";

} /* namespace */

model::SubscriptionFigures read_figures(postgres::Pool &pool, model::Deadline deadline)
{
	const postgres::Parameters none(pool.types());
	const postgres::Result all = pool.execute(deadline, kSubscriptionFigures, none);
	const postgres::Result own = pool.execute(deadline, kSourceFigures, none);
	model::SubscriptionFigures figures;
	for (int row = 0; row < all.rows(); row++)
		figures.subscriptions.push_back(
			{all.text(row, 0), all.boolean(row, 1), static_cast<uint64_t>(all.integer(row, 2))});
	if (own.rows() > 0)
		figures.source = {static_cast<uint64_t>(own.integer(0, 0)), static_cast<uint64_t>(own.integer(0, 1)),
						  own.boolean(0, 2)};
	return figures;
}

} /* namespace vecext::source */
