/*
 * transaction.cpp: see transaction.h.
 */
#include "postgres/transaction.h"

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
bool claim(Connection &connection, const std::string &token)
{
	if (connection.command("SELECT pg_try_advisory_xact_lock(" + token + ")").text(0, 0) != "t")
		throw ConnectionLost("a transaction whose connection was lost goes on");
	const std::string insert = "INSERT INTO qdrant_storage.commits VALUES (" + token + ")";
	return connection.command(insert + " ON CONFLICT DO NOTHING RETURNING token").rows() == 1;
}

void run_in_transaction(Connection &connection, const std::function<void(Connection &)> &work, const std::string &token)
{
	connection.command("BEGIN ISOLATION LEVEL READ COMMITTED");
	try {
		if (claim(connection, token)) {
			connection.command(std::string(kLiftTimeLimits) + ";" + kForgetOldTokens);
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

void run_once(Pool &pool, const std::function<void(Connection &)> &work)
{
	const std::string token = new_token();
	bool has_begun = false;
	const auto attempt = [&](Connection &connection) {
		has_begun = true;
		run_in_transaction(connection, work, token);
	};
	try {
		pool.run(kNoDeadline, attempt);
	} catch (const ConnectionLost &) {
		if (!has_begun)
			throw;
		pool.run(kNoDeadline, attempt); /* with new patience: the first may have been over before the loss */
	}
}

} /* namespace vecext::postgres */
