/*
 * local_shard_update.cpp: updates of a shard on a single node.
 *
 * Every change is one statement of the form
 *   WITH changed AS (INSERT | UPDATE | DELETE ... RETURNING added), recorded AS (UPDATE shards ...) SELECT ...
 * which records the operation in the same transaction. Since updates of a shard
 * follow one another, the statement sees all that came before it.
 */

#include <algorithm>
#include <utility>

#include "base/scheduling/lanes.h"
#include "model/error.h"
#include "model/rows.h"
#include "postgres/retry_on_lock.h"
#include "postgres/stall_watch.h"
#include "postgres/transaction.h"
#include "postgres/wanted_while.h"
#include "shard/held_points.h"
#include "shard/local_shard.h"
#include "shard/sql/read_target.h"
#include "shard/sql/update_statement.h"

namespace vecext::shard {

namespace {

/* For an update that has met a rival, and now holds its points. The flag of its deadline may lag behind the connection. */
void drop_if_abandoned()
{
	if (const std::atomic<bool> *gone = scheduling::Worker::watch_client(); gone && *gone)
		throw model::Error(model::ErrorKind::kTimeout, "the update met a transaction, and its client has left");
}

} /* namespace */

/* An application's transaction may hold a row for long. Updates of other points go on between the attempts. Those
 * wait for an update by filter anyway. So its attempts keep their locks ever longer, or steady writers would starve it. */
UpdateOutcome LocalShard::update(const ShardSchema &schema, const model::UpdateOperation &operation,
								 model::Deadline until)
{
	const Time begin_until = until.time;
	const Columns columns = schema.columns();
	const UpdateRequest request{{}, columns, operation};
	const LeaderCall call{.deadline = until};
	UpdateOutcome outcome;
	constexpr std::chrono::milliseconds kFirstPatience{400}, kMostPatience{3200};
	std::chrono::milliseconds next_patience{0};
	bool has_tried = false;
	const auto attempt = [&] {
		const auto patience =
			std::min(next_patience, std::chrono::floor<std::chrono::milliseconds>(begin_until - Time::clock::now()));
		if (model::selects_by_filter(operation))
			next_patience = std::clamp(2 * next_patience, kFirstPatience, kMostPatience);
		CommitQueue::Member own(queue_, request, call);
		own.is_repeated = std::exchange(has_tried, true); /* it then goes alone, and locks its points first */
		while (!own.outcome.operation && own.await_turn(begin_until)) {
			const std::unique_lock lock(writing_, begin_until);
			if (!lock)
				break;
			const auto group =
				own.gather([&](const CommitQueue::Member &next) { return next.request.known == columns; });
			try {
				commit(schema, group, patience);
			} catch (const model::Error &error) {
				if (group.size() == 1 && error.sqlstate() != kOutdatedOperation)
					throw;
			}
		}
		outcome = own.outcome;
	};
	return postgres::retry_on_lock(until, attempt) ? outcome : UpdateOutcome();
}

void LocalShard::commit(const ShardSchema &schema, CommitQueue::Group group, std::chrono::milliseconds patience)
{
	postgres::StallWatch watch(*pool_, table_, CommitQueue::first_deadline(group));
	const postgres::WantedWhile wanted([&] { return !watch.is_stalled(); });
	const std::string table = table_ + size_comment(points_);
	std::vector<postgres::Statement> changes;
	std::vector<UpdateOutcome> outcomes;
	auto isolation = postgres::Isolation::kReadCommitted;
	try {
		if (is_in_doubt_)
			record_sql_writes();
		for (const CommitQueue::Member *member : group) {
			const uint64_t number = operation_ + 1 + changes.size();
			const UpdateTarget target{
				.pool = *pool_, .table = table, .schema = schema, .version = number, .points = points_};
			UpdateStatement change = update_statement(target, member->request.operation);
			change.sql = recorded_change_sql(change.sql, record_of(number), &change.parameters, change.rows);
			changes.push_back({std::move(change.parameters), std::move(change.sql)});
			outcomes.push_back({number, change.missing});
			if (may_miss_points(member->request.operation))
				isolation = postgres::Isolation::kRepeatableRead;
		}
		try {
			if (group.front()->is_repeated)
				record_under_locks(schema, group, changes, patience);
			else
				record_at_once(changes, isolation);
		} catch (const postgres::SqlError &error) {
			if (error.sqlstate() != model::kConcurrentChange || group.size() > 1)
				throw;
			if (is_in_doubt_) /* the numbers are spent, so update() begins again */
				return;
			record_under_locks(schema, group, changes, patience);
		}
	} catch (const postgres::Unwanted &) {
		throw postgres::StallWatch::timeout();
	}
	for (size_t i = 0; i < group.size(); i++)
		group[i]->outcome = outcomes[i];
}

bool LocalShard::shut_out_abandoned(Time until)
{
	if (!is_in_doubt_)
		return true;
	const postgres::WantedWhile wanted([&] { return Time::clock::now() < until; });
	const auto attempt = [&] {
		for (const std::unique_lock lock(writing_, until); lock && is_in_doubt_;)
			record_sql_writes();
	};
	try {
		return postgres::retry_on_lock(until, attempt) && !is_in_doubt_;
	} catch (const postgres::Unwanted &) {
		return false;
	}
}

void LocalShard::fold_sql_writes(Time begin_until)
{
	if (const std::unique_lock lock(writing_, begin_until); lock)
		record_sql_writes();
}

void LocalShard::record_sql_writes()
{
	for (;;) {
		postgres::Statement change{postgres::Parameters(pool_->types()),
								   take_sql_writes_sql(state_.collection, state_.shard)};
		change.sql = recorded_change_sql(change.sql, record_of(operation_ + 1), &change.parameters);
		std::vector changes{std::move(change)};
		try {
			return record_at_once(changes, postgres::Isolation::kReadCommitted);
		} catch (const postgres::SqlError &error) {
			if (error.sqlstate() != kOutdatedOperation)
				throw;
		}
	}
}

OperationRecord LocalShard::record_of(uint64_t operation) const
{
	return {state_.collection, state_.shard, operation, recorded_};
}

/* Sessions that serve no reads keep the settings of begin_update_sql(), which is cheaper than setting them each time.
 * For others, they are put in front of the changes. */
void LocalShard::record_at_once(std::vector<postgres::Statement> &changes, postgres::Isolation isolation)
{
	const size_t operations = changes.size();
	const bool serves_reads = &pool_->updates() == pool_.get();
	if (serves_reads)
		changes.insert(changes.begin(), postgres::Statement{.sql = update_settings_sql()});
	record(operations, [&](postgres::Connection &connection) {
		if (!serves_reads) {
			connection.set("enable_seqscan", "off");
			connection.set("lock_timeout", kUpdateLockTimeout);
		}
		return connection.execute_all(changes, model::kNoDeadline, nullptr, isolation);
	});
}

void LocalShard::record_under_locks(const ShardSchema &schema, CommitQueue::Group group,
									std::span<const postgres::Statement> changes, std::chrono::milliseconds patience)
{
	std::vector<HeldPoints> points;
	for (const CommitQueue::Member *member : group)
		points.emplace_back(UpdateTarget{*pool_, table_, schema}, member->request.operation);
	record(group.size(), [&](postgres::Connection &connection) {
		const postgres::RollbackGuard guard(connection);
		connection.command(begin_update_sql());
		if (patience.count() > 0)
			connection.command("SET LOCAL lock_timeout = " + std::to_string(patience.count()));
		for (const HeldPoints &held : points)
			held.lock(connection);
		drop_if_abandoned();
		postgres::Result result = connection.execute_all(changes, model::kNoDeadline);
		connection.command("COMMIT");
		return result;
	});
}

/* A transaction with an unknown outcome keeps its numbers. PostgreSQL refuses it once a higher one is recorded. That
 * includes one whose connection was lost, whatever has become of the pool's repetition. */
void LocalShard::record(size_t operations, const std::function<postgres::Result(postgres::Connection &)> &write)
{
	const uint64_t number = operation_ + operations;
	const auto run = [&](postgres::Connection &connection) {
		try {
			return write(connection);
		} catch (const postgres::ConnectionLost &) {
			operation_ = number;
			is_in_doubt_ = true;
			throw;
		}
	};
	try {
		const postgres::Result result = pool_->updates().run(model::kNoDeadline, run);
		recorded_ = number;
		is_in_doubt_ = operation_ == number; /* after a repetition */
		set_counters(number, static_cast<uint64_t>(result.integer(0, 0)));
	} catch (const postgres::SqlError &error) {
		/* The pool has repeated a group that was committed, or the server has lost commits. */
		if (error.sqlstate() == kOutdatedOperation) {
			recorded_ = 0;
			const std::string sql = last_operation_sql(state_.collection, state_.shard);
			const postgres::Result stored =
				pool_->updates().execute(model::kNoDeadline, sql, postgres::Parameters(pool_->types()));
			if (stored.rows() == 0)
				throw model::internal("the shard is not in the catalog");
			operation_ = std::max(operation_.load(), static_cast<uint64_t>(stored.integer(0, 0)));
		}
		throw;
	} catch (const model::Error &) {
		operation_ = number;
		is_in_doubt_ = true;
		throw;
	}
}

void LocalShard::change_table(const std::string &sql, model::Deadline deadline)
{
	const std::unique_lock lock(writing_, deadline.time);
	if (!lock)
		throw model::Error(model::ErrorKind::kTimeout, "the change timed out, waiting for an update");
	postgres::run_once(
		*pool_, [&](postgres::Connection &connection) { connection.command(sql, deadline); }, deadline);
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
