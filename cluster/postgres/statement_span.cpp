/*
 * statement_span.cpp: see statement_span.h.
 */
#include "postgres/statement_span.h"

#include <algorithm>
#include <atomic>

#include "postgres/sql_error.h"
#include "tracing/trace.h"

namespace vecext::postgres {

namespace {

constexpr size_t kNameBytes = 63, kTraceIdDigits = 32; /* PostgreSQL cuts longer names */

std::atomic<uint64_t> statement_buckets[model::StatementTimes::kBounds.size() + 1];
std::atomic<int64_t> statement_nanoseconds;

/* current() will not do: beyond the recorder's limit it is a parent, which other threads share. */
constinit thread_local tracing::SpanRef running_command;

std::string_view command_word(std::string_view sql)
{
	const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
	const auto begin = std::ranges::find_if(sql, [](unsigned char c) { return c > ' ' && c != '('; });
	const std::string_view word(begin, std::find_if_not(begin, sql.end(), is_capital));
	return word.empty() ? "SQL" : word;
}

/* The values of a prepared statement as SQL, in parentheses. Only the server can read their binary form. */
std::string arguments_of(Connection &connection, const std::string &name, const Parameters &parameters,
						 Deadline deadline)
{
	if (parameters.size() == 0)
		return "";
	const Result quoting = connection.command(
		"SELECT string_agg(format('quote_nullable($%s::%s.%I%s)', n, e.typnamespace::regnamespace, e.typname,"
		" CASE WHEN e.oid <> t.oid THEN '[]' END), ', ' ORDER BY n)"
		" FROM pg_prepared_statements, unnest(parameter_types) WITH ORDINALITY AS p (type, n)"
		" JOIN pg_type t ON t.oid = type JOIN pg_type e ON e.oid = CASE t.typcategory WHEN 'A' THEN t.typelem ELSE "
		"t.oid END"
		" WHERE name = '" +
			name + "'",
		deadline);
	const std::string sql = "SELECT array_to_string(ARRAY[" + quoting.text(0, 0) + "], ', ')";
	return "(" + connection.execute(sql, parameters, deadline).text(0, 0) + ")";
}

/* A plain EXPLAIN would plan for the given values, but the statement has run with a generic plan. */
std::string plan_of(Connection &connection, const std::string &sql, const Parameters &parameters, Deadline deadline)
{
	const std::string name = "explained_" + tracing::hex_of(tracing::random_id()); /* a cancel may leave one behind */
	/* Only a transaction keeps a pooler to one session. */
	const std::string clean_up = (connection.is_pooled() ? "ROLLBACK; DEALLOCATE " : "DEALLOCATE ") + name;
	if (connection.is_pooled())
		connection.command("BEGIN", deadline);
	connection.command("PREPARE " + name + " AS " + sql, deadline);
	std::string plan;
	try {
		const std::string call = "EXECUTE " + name + arguments_of(connection, name, parameters, deadline);
		plan = connection.command("EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) " + call, deadline).text(0, 0);
	} catch (const model::Error &) {
		if (connection.is_open())
			connection.command(clean_up);
		throw;
	}
	connection.command(clean_up);
	return plan;
}

} /* namespace */

CommandSpan::CommandSpan(std::string_view sql, int backend) : Span(command_word(sql), tracing::Kind::kClient)
{
	set_text(tracing::kDbSystem, "postgresql");
	if (backend != 0)
		set_number(tracing::kBackendKey, backend);
	running_command = *this;
}

CommandSpan::~CommandSpan()
{
	running_command = {};
}

void note_sqlstate(std::string_view sqlstate)
{
	running_command.set_text(tracing::kDbStatus, sqlstate);
}

StatementSpan::StatementSpan(std::string_view sql, int backend) : CommandSpan(sql, backend)
{
	set_text(tracing::kDbQuery, sql, recorder && recorder->wants_plans() ? sql.size() : tracing::kMaxTextBytes);
}

StatementSpan::~StatementSpan()
{
	const std::chrono::nanoseconds took = std::chrono::steady_clock::now() - start_;
	const auto &bounds = model::StatementTimes::kBounds;
	const auto bucket = std::ranges::lower_bound(bounds, std::chrono::duration<double>(took).count());
	statement_buckets[bucket - bounds.begin()].fetch_add(1, std::memory_order_relaxed);
	statement_nanoseconds.fetch_add(took.count(), std::memory_order_relaxed);
}

Result StatementSpan::with_rows(Result result) const
{
	set_number(tracing::kDbRows, result.rows());
	return result;
}

model::StatementTimes statement_times()
{
	model::StatementTimes times;
	std::ranges::copy(statement_buckets, times.buckets.begin());
	times.seconds = static_cast<double>(statement_nanoseconds) / 1e9;
	return times;
}

void explain_if_wanted(tracing::SpanRef span, Connection &connection, const std::string &sql,
					   const Parameters &parameters, Deadline deadline)
{
	if (!span || !span.recorder->wants_plans() || command_word(sql) != "SELECT" || !connection.is_idle())
		return;
	const CommandSpan explaining("EXPLAIN", connection.backend());
	const tracing::Within hidden({});
	const std::string plan = plan_of(connection, sql, parameters, deadline);
	span.set_text(tracing::kPlanKey, plan, plan.size());
}

std::string session_name(std::string_view own, std::string_view present)
{
	const std::string front = std::string(own.substr(0, kNameBytes - kTraceIdDigits - 1)) + " ";
	if (present != own && !(present.starts_with(front) && present.size() == front.size() + kTraceIdDigits))
		return std::string(present);
	const tracing::TraceId trace = tracing::trace_for_postgres();
	return trace ? front + tracing::hex_of(trace) : std::string(own);
}

} /* namespace vecext::postgres */
