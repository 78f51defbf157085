/*
 * statement_span.h: what traces and metrics learn of the statements that a Connection runs.
 */
#pragma once

#include "model/database_figures.h"
#include "postgres/connection.h"
#include "tracing/span.h"

namespace vecext::postgres {

/* Named by the statement's first word. It does not show the text, since that of a command holds values. */
class CommandSpan : public tracing::Span {
public:
	CommandSpan(std::string_view sql, int backend);
	~CommandSpan();
};

/* Of the error that ends the calling thread's CommandSpan. The server's message may quote values. */
void note_sqlstate(std::string_view sqlstate);

/* Of a statement whose values are parameters. It shows the text, and counts in statement_times(). */
class StatementSpan : public CommandSpan {
public:
	StatementSpan(std::string_view sql, int backend);
	~StatementSpan();

	Result with_rows(Result result) const;

private:
	const tracing::Time start_ = std::chrono::steady_clock::now();
};

model::StatementTimes statement_times(); /* of the whole process */

/* If the span's trace wants plans and the statement only reads, runs it again under EXPLAIN ANALYZE.
 * The span gets the plan. Throws as the statement would. */
void explain_if_wanted(tracing::SpanRef span, Connection &connection, const std::string &sql,
					   const Parameters &parameters, Deadline deadline);

/* The application_name that a session needs for the calling thread's trace: its `own`, followed by the id
 * of a sampled trace. A session that somebody has given another name keeps that. */
std::string session_name(std::string_view own, std::string_view present);

} /* namespace vecext::postgres */
