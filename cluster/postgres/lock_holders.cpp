/*
 * lock_holders.cpp: see lock_holders.h.
 */
#include "postgres/lock_holders.h"

#include <fmt/format.h>

#include <cassert>

#include "postgres/sql_text.h"

namespace vecext::postgres {

namespace {

/* An ordinary role cannot see the backend_type of others, but autovacuum has no user. A prepared transaction has no pid.
 * Behind a pooler, our concurrent index builds have the name of the session's last client. */
constexpr char kLockHolders[] = R"(
SELECT virtualtransaction,
	coalesce('process ' || pid::text, 'a prepared transaction') || ', which has locked ' || relation::regclass::text
FROM pg_locks LEFT JOIN pg_stat_activity USING (pid)
WHERE relation = ANY (ARRAY(SELECT to_regclass(name)::oid FROM unnest(ARRAY[{}]) AS name)) AND granted
	AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
	AND (pid IS NULL OR usesysid IS NOT NULL) AND coalesce(backend_type, 'client backend') = 'client backend'
	AND locktype = 'relation' AND mode NOT IN ('SIReadLock'{})
	AND coalesce(application_name LIKE 'vecextd%'
		OR usename = session_user AND query ~ '^(CREATE|DROP) INDEX CONCURRENTLY ', false) = {})";

constexpr char kModesOfReaders[] = ", 'AccessShareLock', 'RowShareLock', 'ShareLock'";

} /* namespace */

LockHolders::LockHolders(Pool &pool, const WantedLocks &wanted, Of whose, Deadline deadline) : pool_(&pool)
{
	if (wanted.relations.empty())
		return;
	std::string names;
	for (const std::string &relation : wanted.relations)
		names += (names.empty() ? "" : ", ") + quote_literal(relation);
	query_ = fmt::format(kLockHolders, names, wanted.admit_readers ? kModesOfReaders : "", whose == Of::kSidecars);
	holders_ = look(deadline);
}

bool LockHolders::have_ended(Deadline deadline)
{
	if (empty())
		return true;
	const Holders present = look(deadline);
	std::erase_if(holders_, [&](const auto &holder) { return !present.contains(holder.first); });
	return empty();
}

const std::string &LockHolders::first() const
{
	assert(!empty());
	return holders_.begin()->second;
}

LockHolders::Holders LockHolders::look(Deadline deadline) const
{
	const Result rows =
		pool_->run(deadline, [&](Connection &connection) { return connection.command(query_, deadline); });
	Holders holders;
	for (int row = 0; row < rows.rows(); row++)
		holders[rows.text(row, 0)] = rows.text(row, 1);
	return holders;
}

} /* namespace vecext::postgres */
