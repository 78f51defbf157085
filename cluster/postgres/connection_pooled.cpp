/*
 * connection_pooled.cpp: what a Connection does behind a pooler; see connection.h.
 */
#include <algorithm>
#include <utility>

#include "postgres/connection.h"
#include "postgres/sql_error.h"
#include "postgres/sql_text.h"
#include "postgres/statement_span.h"

namespace vecext::postgres {

namespace {

/* The session's default may be another level. */
constexpr char kBeginOwn[] = "BEGIN ISOLATION LEVEL READ COMMITTED";

/* Plain SQL cannot raise an error. Reading a setting that does not exist does. */
constexpr char kGuardAlarm[] = "vecextd.server_or_owner_has_changed";
constexpr char kUndefinedObject[] = "42704";

bool refuses_transactions(std::string_view sql)
{
	constexpr std::string_view kBeginnings[] = {"CREATE INDEX CONCURRENTLY", "DROP INDEX CONCURRENTLY", "VACUUM"};
	return std::ranges::any_of(kBeginnings, [&](std::string_view words) { return sql.starts_with(words); });
}

} /* namespace */

/* PgBouncer hangs up, which would pass for a restart that is worth waiting for. */
void Connection::require_transactions(Deadline deadline)
{
	try {
		command("", deadline);
	} catch (const ConnectionLost &error) {
		if (std::string_view(error.what()).find("statement pooling") == std::string_view::npos)
			throw;
		throw model::Error(model::ErrorKind::kUnavailable,
						   "postgres.url leads to a pooler in statement mode, which allows no transactions. "
						   "Set its pool_mode to transaction or session, or connect to PostgreSQL directly");
	}
}

void Connection::guard(const std::string &condition)
{
	if (is_pooled_ && guards_.find(condition) == std::string::npos)
		guards_ += (guards_.empty() ? "" : " AND ") + condition;
}

std::string Connection::guard_query() const
{
	return "SELECT CASE WHEN NOT (" + guards_ + ") THEN current_setting('" + kGuardAlarm + "') END";
}

bool Connection::is_guard_alarm(std::string_view sqlstate, std::string_view message) const
{
	return is_pooled_ && sqlstate == kUndefinedObject && message.find(kGuardAlarm) != std::string_view::npos;
}

Connection::Settings Connection::transaction_settings() const
{
	Settings all = settings_;
	all.insert(configured_.begin(), configured_.end());
	all.emplace("application_name", session_name(own_name_, own_name_));
	return all;
}

/* One statement for all, since each would cost the server five messages. But that statement's own names must not be
 * resolved by the path that the pooler's session happens to have. */
void Connection::queue_own_transaction(Isolation isolation)
{
	std::string sql = guard_query();
	for (const auto &[name, value] : transaction_settings())
		sql += ", set_config(" + quote_literal(name) + ", " + quote_literal(value) + ", true)";
	queue_command(isolation == Isolation::kRepeatableRead ? "BEGIN ISOLATION LEVEL REPEATABLE READ" : kBeginOwn);
	queue_command(std::string("SET LOCAL search_path = ") + kCatalogPath);
	queue_command(sql);
	waiting_commands_.clear();
	has_own_transaction_ = true;
}

/* A round trip of its own: the server reads all literals of a text before it runs a SET in it. */
void Connection::begin_own_transaction()
{
	has_own_transaction_ = true;
	exchange(std::string(kBeginOwn) + ";" + assignments("SET LOCAL", transaction_settings()) + guard_query());
}

void Connection::commit_own_transaction()
{
	if (!has_own_transaction_)
		return;
	exchange("COMMIT");
	has_own_transaction_ = false;
}

void Connection::abort_own_transaction()
{
	if (!std::exchange(has_own_transaction_, false) || !is_open() || is_idle())
		return;
	try {
		exchange("ROLLBACK");
	} catch (const model::Error &) { /* the first error says more */
		connection_.reset();
	}
}

/* The guards come last, since SET TRANSACTION SNAPSHOT must precede all queries. */
Result Connection::begin_callers_transaction(const std::string &sql)
{
	const std::string begin = sql.substr(0, sql.find(';'));
	has_own_transaction_ = true; /* so a failure leaves none open */
	exchange((begin == "BEGIN" ? kBeginOwn : begin) + ";" + assignments("SET LOCAL", transaction_settings()));
	Result result = exchange(sql.substr(begin.size()));
	exchange(guard_query());
	has_own_transaction_ = false;
	return result;
}

Result Connection::pooled_command(const std::string &sql)
{
	if (sql.starts_with("BEGIN"))
		return begin_callers_transaction(sql);
	if (refuses_transactions(sql))
		exchange(std::string("SET LOCAL search_path = ") + kCatalogPath + ";" + guard_query());
	else
		begin_own_transaction();
	if (cancelled_ && !sql.empty()) { /* a cancel has no effect in the pooler's queue */
		abort_own_transaction();
		throw SqlError("57014", "the pooler had no free connection to PostgreSQL in time");
	}
	Result result = exchange(sql);
	commit_own_transaction();
	return result;
}

} /* namespace vecext::postgres */
