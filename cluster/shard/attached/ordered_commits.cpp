/*
 * ordered_commits.cpp: see ordered_commits.h.
 */
#include "shard/attached/ordered_commits.h"

#include "base/scheduling/retries.h"
#include "postgres/sql_error.h"
#include "postgres/transaction.h"

namespace vecext::shard {

/* pg_xact_status() would refuse an id that the server has not reached after a failover. */
void OrderedCommits::await_abandoned(postgres::Pool &pool, model::Deadline deadline)
{
	for (const std::string &id : abandoned()) {
		postgres::Parameters parameters(pool.types());
		const std::string sql =
			"SELECT FROM pg_catalog.pg_locks WHERE transactionid::text = " + parameters.add_text(id);
		if (!scheduling::wait_until(deadline, [&] { return pool.execute(deadline, sql, parameters).rows() == 0; }))
			throw model::Error(model::ErrorKind::kTimeout, "the update timed out, waiting for an earlier one's commit");
		const std::lock_guard lock(mutex_);
		std::erase(abandoned_, id);
	}
}

/* The application's triggers get its own enable_seqscan, not that of a collection's last update. */
void OrderedCommits::commit(postgres::Connection &connection, std::span<const postgres::Statement> statements,
							model::Deadline deadline)
{
	const postgres::RollbackGuard guard(connection);
	const std::string begin = std::string(postgres::kBeginBlock) +
							  "SET LOCAL enable_seqscan TO DEFAULT; SELECT pg_catalog.pg_current_xact_id()::xid";
	const std::string id = connection.command(begin, deadline).text(0, 0);
	bool may_commit = false;
	try {
		connection.execute_all(statements, deadline);
		may_commit = true;
		connection.command("COMMIT", deadline);
	} catch (const postgres::SqlError &) {
		throw;
	} catch (const model::Error &error) {
		const std::lock_guard lock(mutex_);
		if (may_commit)
			abandoned_.push_back(id);
		throw model::Error(error.kind(), "the update may or may not have been committed: " + model::bare_text(error));
	}
}

std::vector<std::string> OrderedCommits::abandoned()
{
	const std::lock_guard lock(mutex_);
	return abandoned_;
}

} /* namespace vecext::shard */
