/*
 * row_transaction.cpp: see row_transaction.h.
 */
#include "collection/rows/row_transaction.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include "postgres/own_names.h"
#include "postgres/sql_error.h"
#include "postgres/sql_text.h"
#include "shard/local_shard.h"
#include "shard/sql/row_versions.h"
#include "shard/sql/update_statement.h"
#include "vecext/commit_format.h"

namespace vecext::collection {

namespace {

/* It returns the gain, and one of the new ids that another transaction has inserted first. */
constexpr char kCountedRows[] = R"(WITH changed AS ({}, t.id)
INSERT INTO qdrant_storage.sql_writes SELECT {}, {}, coalesce(sum(added), 0) FROM changed
RETURNING added::bigint, (SELECT unnest({}) EXCEPT SELECT id FROM changed LIMIT 1))";

constexpr char kQueueBehindUs[] = R"(
WITH waiting AS (SELECT pid, pg_blocking_pids(pid) AS blockers FROM pg_locks WHERE locktype = 'relation' AND NOT granted)
SELECT FROM waiting first, waiting behind WHERE pg_backend_pid() = ANY (first.blockers) AND first.pid = ANY (behind.blockers))";

constexpr char kSerialRead[] = "vecext_serial_read(regclass)";

std::string begin_with_version_sql(bool is_serial)
{
	return shard::begin_update_sql(is_serial) + "; SELECT " + shard::kClockVersion;
}

} /* namespace */

RowTransaction::RowTransaction(postgres::Pool &pool, postgres::Connection &connection, bool is_serial)
	: pool_(pool), connection_(connection),
	  version_(std::stoull(connection.command(begin_with_version_sql(is_serial)).text(0, 0)))
{
}

void RowTransaction::await_locks_until(model::Deadline::Time until)
{
	const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - std::chrono::steady_clock::now());
	connection_.command(fmt::format("SET LOCAL lock_timeout = {}", std::clamp<int64_t>(left.count(), 1, INT32_MAX)));
}

void RowTransaction::lock(const State &state, const WantedPoints &wanted)
{
	if (!state.shards.local().empty())
		lock_rows(state.shards.local().front()->table(), {}); /* for the lock on the table */
	if (wanted.is_serial)
		connection_.command(fmt::format("SELECT pg_advisory_xact_lock({}, {})", rows::kTurnLock,
										rows::key_of_turn(rows::identity_of(state.stored.name))));
	for (auto &[shard, ids] : wanted.by_shard(state)) {
		std::ranges::sort(ids);
		lock_rows(state.shards.find_local(shard)->table(), ids);
	}
}

void RowTransaction::count_as_reader(const State &state)
{
	if (postgres::has_own(kSerialRead))
		for (const auto &shard : state.shards.local())
			connection_.command("SELECT " + postgres::own_call(kSerialRead, {postgres::quote_literal(shard->table())}));
}

int64_t RowTransaction::write(const State &state, const shard::UpdatePart &part)
{
	const std::string &table = state.shards.find_local(part.shard)->table();
	const model::RowGuard *guard = model::guard_of(part.operation);
	std::vector<model::PointId> ids = model::named_ids(part.operation);
	std::ranges::sort(ids);
	if (guard && !guard->are_new)
		if (const auto outdated = shard::first_outdated(ids, lock_rows(table, ids), *guard))
			throw model::changed_since_read(*outdated, rows::Write::kUpdate);
	if (!guard || !guard->are_new)
		ids.clear();
	const shard::UpdateTarget target{
		.pool = pool_, .table = table, .schema = state.schema, .version = version_, .is_blind = true};
	shard::UpdateStatement change = shard::unguarded_statement(target, part.operation);
	const std::string sql = fmt::format(fmt::runtime(kCountedRows), change.sql, state.stored.number, part.shard,
										change.parameters.add_point_ids(ids));
	const postgres::Result result = connection_.execute(sql, change.parameters, model::kNoDeadline);
	if (!result.is_null(0, 1))
		throw model::changed_since_read(postgres::read_point_id(result.bytes(0, 1)), rows::Write::kInsertNew);
	return result.integer(0, 0);
}

bool RowTransaction::holds_up_table() noexcept
{
	try {
		return connection_.command(kQueueBehindUs).rows() > 0;
	} catch (const std::exception &) {
		return true;
	}
}

/* The pool would repeat the transaction after a ConnectionLost. */
RowTransaction::Sequels RowTransaction::commit()
{
	try {
		connection_.command("COMMIT");
		return std::move(sequels);
	} catch (const postgres::ConnectionLost &error) {
		throw error.with_sqlstate(model::kPartlyWritten);
	}
}

postgres::Result RowTransaction::lock_rows(const std::string &table, std::span<const model::PointId> ids)
{
	postgres::Parameters parameters(connection_.types());
	const std::string sql = shard::versions_sql(table, ids, shard::RowLock::kUntilCommit, &parameters);
	return connection_.execute(sql, parameters, model::kNoDeadline);
}

void run_sequels(const RowTransaction::Sequels &sequels)
{
	try {
		for (const auto &sequel : sequels)
			sequel.second();
	} catch (const model::Error &error) {
		spdlog::debug("The work after a COMMIT from SQL failed: {}", error.what());
	}
}

} /* namespace vecext::collection */
