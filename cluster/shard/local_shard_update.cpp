/*
 * local_shard_update.cpp: updates of a shard on a single node.
 *
 * Every change is one statement of the form
 *   WITH changed AS (INSERT | UPDATE | DELETE ... RETURNING added) UPDATE shards ...
 * which records the operation in the same transaction. Since updates of a shard
 * follow one another, the statement sees all that came before it.
 */

#include <thread>

#include "model/error.h"
#include "postgres/sql_error.h"
#include "postgres/transaction.h"
#include "shard/local_shard.h"
#include "shard/sql/read_target.h"
#include "shard/sql/update_statement.h"
#include "tracing/span.h"

namespace vecext::shard {

/* An application's transaction may hold a row for long. Other updates go on between the attempts. */
UpdateOutcome LocalShard::update(const ShardSchema &schema, const model::UpdateOperation &operation, Time begin_until)
{
	constexpr std::chrono::milliseconds kFirstPause{25}, kLongestPause{1000};
	for (auto pause = kFirstPause;; pause = std::min(2 * pause, kLongestPause)) {
		try {
			tracing::Wait wait("earlier updates");
			const std::unique_lock lock(writing_, begin_until);
			wait.end();
			if (!lock)
				return {};
			const std::string table = table_ + size_comment(points_);
			UpdateStatement change = update_statement({*pool_, table, schema, operation_ + 1}, operation);
			record(change.sql, &change.parameters);
			return {operation_.load(), change.missing};
		} catch (const postgres::SqlError &error) {
			if (error.sqlstate() != postgres::kLockNotAvailable && error.sqlstate() != postgres::kDeadlockDetected)
				throw;
		}
		const Time now = std::chrono::steady_clock::now();
		if (now >= begin_until)
			return {};
		std::this_thread::sleep_until(std::min<Time>(now + pause, begin_until));
	}
}

void LocalShard::fold_sql_writes(Time begin_until)
{
	const std::unique_lock lock(writing_, begin_until);
	if (!lock)
		return;
	postgres::Parameters parameters(pool_->types());
	record(take_sql_writes_sql(state_.collection, state_.shard), &parameters);
}

void LocalShard::record(const std::string &change, postgres::Parameters *parameters)
{
	const uint64_t number = operation_ + 1;
	const std::string sql = recorded_change_sql(change, state_.collection, state_.shard, number, parameters);
	const postgres::Statement statements[] = {{.sql = kPreferIndexes}, {std::move(*parameters), sql}};
	const postgres::Result result = pool_->updates().run(model::kNoDeadline, [&](postgres::Connection &connection) {
		return connection.execute_all(statements, model::kNoDeadline);
	});
	if (result.rows() != 1)
		throw model::internal("the shard is not in the catalog");
	set_counters(number, static_cast<uint64_t>(result.integer(0, 0)));
}

void LocalShard::change_table(const std::string &sql)
{
	const std::lock_guard lock(writing_);
	postgres::run_once(*pool_, [&](postgres::Connection &connection) { connection.command(sql); });
}

void LocalShard::catch_up(const ShardState &stored)
{
	const std::lock_guard lock(writing_);
	if (stored.operation > operation_)
		set_counters(stored.operation, stored.points);
}

void LocalShard::set_counters(uint64_t operation, uint64_t points)
{
	points_ = points;
	operation_ = operation;
}

} /* namespace vecext::shard */
