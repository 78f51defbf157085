/*
 * lock_holders.cpp: see lock_holders.h.
 */
#include "postgres/lock_holders.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <chrono>
#include <map>
#include <thread>

#include "postgres/sql_text.h"

namespace vecext::postgres {

namespace {

/* An ordinary role cannot see the backend_type of others, but autovacuum has no user. A prepared transaction has no pid. */
constexpr char kLockHolders[] = R"(
SELECT virtualtransaction, coalesce('process ' || pid::text, 'a prepared transaction')
FROM pg_locks LEFT JOIN pg_stat_activity USING (pid)
WHERE relation = ANY (ARRAY(SELECT to_regclass(name)::oid FROM string_to_table({}, ',') AS name)) AND granted
	AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
	AND (pid IS NULL OR usesysid IS NOT NULL) AND coalesce(backend_type, 'client backend') = 'client backend'
	AND coalesce(application_name, '') {} {})";

/* Describes each by its transaction. */
std::map<std::string, std::string> lock_holders(Pool &pool, const std::vector<std::string> &tables,
												const char *likeness, const std::string &application)
{
	const std::string sql = fmt::format(kLockHolders, quote_literal(fmt::format("{}", fmt::join(tables, ","))),
										likeness, quote_literal(application));
	const Result rows = pool.run(kNoDeadline, [&](Connection &connection) { return connection.command(sql); });
	std::map<std::string, std::string> holders;
	for (int row = 0; row < rows.rows(); row++)
		holders[rows.text(row, 0)] = rows.text(row, 1);
	return holders;
}

} /* namespace */

bool is_locked_by(Pool &pool, const std::vector<std::string> &tables, const std::string &application)
{
	return !lock_holders(pool, tables, "LIKE", application).empty();
}

void await_lock_holders(Pool &pool, const std::vector<std::string> &tables, const std::string &except_application)
{
	constexpr std::chrono::milliseconds kShortPause{50}, kLongPause{500};
	constexpr int kShortPauses = 20;
	auto awaited = lock_holders(pool, tables, "NOT LIKE", except_application);
	for (int pauses = 0; !awaited.empty();) {
		if (pauses == kShortPauses)
			spdlog::warn("waiting for {}, which has locked {}", awaited.begin()->second, fmt::join(tables, " or "));
		std::this_thread::sleep_for(++pauses > kShortPauses ? kLongPause : kShortPause);
		const auto present = lock_holders(pool, tables, "NOT LIKE", except_application);
		std::erase_if(awaited, [&](const auto &holder) { return !present.contains(holder.first); });
	}
}

} /* namespace vecext::postgres */
