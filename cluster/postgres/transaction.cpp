/*
 * transaction.cpp: see transaction.h.
 */
#include "postgres/transaction.h"

#include <spdlog/spdlog.h>

#include <random>

#include "postgres/sql_error.h"

namespace vecext::postgres {

namespace {

constexpr char kForgetOldTokens[] =
	"DELETE FROM qdrant_storage.commits WHERE token IN (SELECT token FROM qdrant_storage.commits"
	" WHERE begun < now() - interval '7 days' FOR UPDATE SKIP LOCKED)";

std::string new_token()
{
	std::random_device random;
	return std::to_string(std::uniform_int_distribution<int64_t>()(random));
}

/* False if an earlier attempt has committed it. The backend of that attempt may not have noticed
 * the loss yet. The lock tells so at once, where the INSERT would wait for it without end. */
bool claim(Connection &connection, const std::string &token, Deadline deadline)
{
	if (connection.command("SELECT pg_try_advisory_xact_lock(" + token + ")", deadline).text(0, 0) != "t")
		throw ConnectionLost("a transaction whose connection was lost goes on");
	const std::string insert = "INSERT INTO qdrant_storage.commits VALUES (" + token + ")";
	return connection.command(insert + " ON CONFLICT DO NOTHING RETURNING token", deadline).rows() == 1;
}

void run_in_transaction(Connection &connection, const std::function<void(Connection &)> &work, const std::string &token,
						Deadline deadline)
{
	connection.command("BEGIN ISOLATION LEVEL READ COMMITTED", deadline);
	try {
		if (claim(connection, token, deadline)) {
			connection.command(std::string(kLiftTimeLimits) + ";" + kForgetOldTokens, deadline);
			work(connection);
		}
		connection.command("COMMIT");
	} catch (const ConnectionLost &) {
		throw;
	} catch (...) {
		if (connection.is_open())
			connection.command("ROLLBACK");
		throw;
	}
}

} /* namespace */

RollbackGuard::~RollbackGuard()
{
	try {
		if (connection_.is_open() && !connection_.is_idle())
			connection_.command("ROLLBACK", std::chrono::steady_clock::now() + std::chrono::seconds(1));
	} catch (const std::exception &error) {
		spdlog::debug("A rollback failed, so the pool closes its connection: {}", error.what());
	}
}

void run_once(Pool &pool, const std::function<void(Connection &)> &work, Deadline deadline)
{
	const std::string token = new_token();
	bool has_begun = false, is_in_doubt = false;
	const auto attempt = [&](Connection &connection) {
		has_begun = true;
		const auto noted_work = [&](Connection &) {
			is_in_doubt = false;
			work(connection);
			is_in_doubt = true;
		};
		run_in_transaction(connection, noted_work, token, is_in_doubt ? kNoDeadline : deadline);
	};
	try {
		return pool.run(deadline, attempt);
	} catch (const ConnectionLost &) {
		if (!has_begun)
			throw;
	} catch (const model::Error &error) {
		if (!is_in_doubt || error.kind() != model::ErrorKind::kTimeout)
			throw;
	}
	/* With new patience: the first may have been over before the loss. */
	pool.run(is_in_doubt ? kNoDeadline : deadline, attempt);
}

} /* namespace vecext::postgres */
