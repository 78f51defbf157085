/*
 * local_shard_update.cpp: updates of a shard on a single node.
 *
 * Every change is one statement of the form
 *   WITH changed AS (INSERT | UPDATE | DELETE ... RETURNING added) UPDATE shards ...
 * which records the operation in the same transaction. Since updates of a shard
 * follow one another, the statement sees all that came before it.
 */
#include "model/error.h"
#include "postgres/transaction.h"
#include "shard/local_shard.h"
#include "shard/sql/update_statement.h"
#include "tracing/span.h"

namespace vecext::shard {

UpdateOutcome LocalShard::update(const ShardSchema &schema, const model::UpdateOperation &operation, Time begin_until)
{
	tracing::Wait wait("earlier updates");
	const std::unique_lock lock(writing_, begin_until);
	wait.end();
	if (!lock)
		return {};
	const uint64_t number = operation_ + 1;
	UpdateStatement change = update_statement({*pool_, table_, schema, number}, operation);
	const std::string sql = "WITH changed AS (" + change.sql + ") UPDATE " + kStorageSchema +
							".shards SET operation = " + change.parameters.add_integer(static_cast<int64_t>(number)) +
							", points = points + (SELECT coalesce(sum(added), 0) FROM changed) WHERE collection = " +
							std::to_string(state_.collection) + " AND shard = " + std::to_string(state_.shard) +
							" RETURNING points";
	const postgres::Result result = pool_->updates().execute(model::kNoDeadline, sql, change.parameters);
	if (result.rows() != 1)
		throw model::internal("the shard is not in the catalog");
	set_counters(number, static_cast<uint64_t>(result.integer(0, 0)));
	return {number, change.missing};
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
