/*
 * reusable_space.cpp: see reusable_space.h.
 */
#include "postgres/reusable_space.h"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "postgres/connection.h"
#include "postgres/disk_room.h"
#include "postgres/own_names.h"
#include "postgres/wanted_while.h"

namespace vecext::postgres {

namespace {

constexpr std::chrono::seconds kMeasuringPeriod{1};

constexpr std::string_view kShardTables = R"(
SELECT c.oid, reltoastrelid AS toast, substring(relname FROM '[0-9]+') AS collection
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
WHERE nspname = 'qdrant_storage' AND relkind = 'r' AND relname ~ '^c[0-9]+_s[0-9]+$'
	AND c.oid NOT IN (SELECT relation FROM pg_locks WHERE locktype = 'relation' AND mode = 'AccessExclusiveLock'))";

/* Room in an index takes no rows. So a shard is no emptier than the file that holds most of its rows' bytes. */
constexpr std::string_view kReusableBytes = R"(
SELECT collection, coalesce(least(sum(free),
	sum(size) * (array_agg(free / (size + 1.0) ORDER BY is_index, size DESC))[1]), 0)::bigint
FROM ({}) AS shard, LATERAL (SELECT is_index, pg_relation_size(file) AS size, {} AS free FROM (
	VALUES (shard.oid, false), (toast, false)
	UNION ALL SELECT indexrelid, true FROM pg_index WHERE indrelid IN (shard.oid, toast) AND indisvalid
) AS files (file, is_index) WHERE file <> 0 OFFSET 0) AS measured GROUP BY collection, shard.oid)";

/* A crash loses the counts of dead rows, and ANALYZE estimates them anew. An autovacuum that began before a deletion
 * loses those of the TOAST table. So that table comes first, and the shard stays due until both are done. */
constexpr std::string_view kDueCommands = R"(
SELECT collection, CASE WHEN has_dead THEN 'VACUUM (PROCESS_TOAST false) ' || concat_ws(', ', nullif(toast, 0)::regclass, oid::regclass)
	ELSE format('ANALYZE (SKIP_LOCKED) %s (version)', oid::regclass) END
FROM ({}) AS shard, LATERAL (SELECT bool_or(100 * pg_stat_get_dead_tuples(file) > pg_stat_get_live_tuples(file))
	FROM unnest(ARRAY[oid, toast]) AS file WHERE file = oid OR pg_stat_get_live_tuples(file) > 0) AS counts (has_dead)
WHERE has_dead OR pg_stat_get_tuples_inserted(oid) + pg_stat_get_analyze_count(oid) = 0 AND pg_relation_size(oid) > 0)";

/* A vacuum would do this first, and GIN indexes then grow by several times their pending lists. */
constexpr std::string_view kMergePendingLists = R"(
SELECT count(gin_clean_pending_list(indexrelid)) FROM (
	SELECT indexrelid, indrelid FROM ({}) AS shard JOIN pg_index ON indrelid = shard.oid JOIN pg_class i ON i.oid = indexrelid
	WHERE indisvalid AND relam = (SELECT oid FROM pg_am WHERE amname = 'gin') OFFSET 0) AS lists
WHERE {})";

} /* namespace */

void ReusableSpace::start(std::string conninfo, IsShort is_short)
{
	conninfo_ = std::move(conninfo);
	is_short_ = std::move(is_short);
	task_.start({"reusable space", kMeasuringPeriod, logging::Failures::kExpected}, [this] { step(); });
	task_.wake();
}

uint64_t ReusableSpace::total() const
{
	const std::lock_guard lock(mutex_);
	uint64_t sum = 0;
	for (const auto &[collection, bytes] : bytes_)
		sum += bytes;
	return sum;
}

uint64_t ReusableSpace::of(uint64_t collection) const
{
	const std::lock_guard lock(mutex_);
	const auto found = bytes_.find(collection);
	return found == bytes_.end() ? 0 : found->second;
}

void ReusableSpace::take(uint64_t collection, uint64_t bytes)
{
	const std::lock_guard lock(mutex_);
	if (const auto found = bytes_.find(collection); found != bytes_.end())
		found->second -= std::min(found->second, bytes);
}

void ReusableSpace::step()
{
	if (!is_short_(0)) {
		const std::lock_guard lock(mutex_);
		bytes_.clear();
		return;
	}
	Connection connection(conninfo_, Clock::now() + std::chrono::seconds(10), &task_.stopping());
	if (!is_disk_full())
		run_yielding(fmt::format(kMergePendingLists, kShardTables, own_call("vecext_has_room(regclass)", {"indrelid"})),
					 connection);
	measure(connection);
	if (Clock::now() >= next_vacuum_)
		vacuum_shards(connection);
}

/* It takes at most a tenth of the time. */
void ReusableSpace::measure(Connection &connection)
{
	const Clock::time_point start = Clock::now();
	const Result shards = connection.command(
		fmt::format(kReusableBytes, kShardTables, own_call("relation_free_bytes(regclass)", {"file"})));
	task_.set_next_pause(std::max<Clock::duration>(kMeasuringPeriod, 9 * (Clock::now() - start)));
	const std::lock_guard lock(mutex_);
	bytes_.clear();
	for (int row = 0; row < shards.rows(); row++)
		bytes_[std::stoull(shards.text(row, 0))] += std::stoull(shards.text(row, 1));
}

/* An old snapshot keeps dead rows, so their vacuum is repeated. It takes at most half of the time. */
void ReusableSpace::vacuum_shards(Connection &connection)
{
	const Clock::time_point start = Clock::now();
	const Result due = connection.command(fmt::format(kDueCommands, kShardTables));
	for (int row = 0; row < due.rows() && !lacks_room_to_vacuum() && !task_.stopping(); row++)
		if (is_short_(of(std::stoull(due.text(row, 0)))))
			run_yielding(due.text(row, 1), connection);
	next_vacuum_ = Clock::now() + (Clock::now() - start);
}

/* Like autovacuum, it gives way to whoever waits for its lock. It is throttled far less, because writes wait for it. */
void ReusableSpace::run_yielding(const std::string &sql, Connection &observer)
{
	constexpr std::chrono::milliseconds kLookAtLocks{200};
	Connection worker(conninfo_, Clock::now() + std::chrono::seconds(10), &task_.stopping());
	worker.configure_for_long_work("vecextd vacuum");
	worker.configure({{"vacuum_cost_delay", "2"},
					  {"vacuum_cost_limit", "2000"},
					  {"max_parallel_maintenance_workers", "0"},
					  {"lock_timeout", "2s"}}); /* autovacuum gives way after one */
	const std::string waiters = fmt::format(
		"SELECT FROM pg_locks WHERE NOT granted AND locktype = 'relation' AND {} = ANY (pg_blocking_pids(pid))",
		worker.backend());
	Clock::time_point next_look = Clock::now();
	const WantedWhile wanted([&] {
		if (Clock::now() < next_look)
			return !lacks_room_to_vacuum();
		next_look = Clock::now() + kLookAtLocks;
		const WantedWhile always([] { return true; });
		return observer.command(waiters).rows() == 0;
	});
	try {
		worker.command(sql);
	} catch (const model::Error &error) {
		spdlog::debug("{} has ended early: {}", sql, error.what());
	}
}

} /* namespace vecext::postgres */
