/*
 * row_reader.cpp: see row_reader.h.
 */
#include "shard/row_reader.h"

#include <fmt/format.h>

#include "model/rows.h"
#include "postgres/sql_error.h"
#include "shard/sql/read_results.h"
#include "shard/sql/row_sql.h"
#include "shard/sql/search_settings.h"

namespace vecext::shard {

namespace {

/* Each search of the API sets these for itself, so none is left behind. */
void apply_session_settings(const model::RowQuery &query, postgres::Connection &connection)
{
	const rows::Settings &settings = query.settings;
	apply_exactness(settings.exact_search, &connection);
	connection.set("hnsw.iterative_scan", "off");
	apply_effort(settings.ef_search, query.aim, &connection);
	connection.set("hnsw.rescore", std::string(rows::kRescoreNames[settings.rescore]));
	connection.set("hnsw.oversampling", fmt::to_string(std::min(settings.oversampling, kMaxOversampling)));
	connection.set("inverted.candidates", std::to_string(std::clamp<uint64_t>(settings.candidates, 1, kMaxCandidates)));
}

/* The caller's settings for dates end with the transaction. */
postgres::Result execute_for(const model::RowQuery &query, postgres::Statement statement,
							 postgres::Connection &connection, model::Deadline deadline)
{
	if (!query.time_zone || !query.date_style ||
		(connection.has_setting("TimeZone", *query.time_zone) &&
		 connection.has_setting("DateStyle", *query.date_style)))
		return connection.execute(statement.sql, statement.parameters, deadline);
	postgres::Statement both[] = {{.sql = "SELECT set_config('TimeZone', $1, true), set_config('DateStyle', $2, true)"},
								  std::move(statement)};
	both[0].parameters.add_text(*query.time_zone);
	both[0].parameters.add_text(*query.date_style);
	return connection.execute_all(both, deadline);
}

/* The probe has its own snapshot. It can only miss a point that changes during the read, and no read promises those. */
Rows read_rows_with(postgres::Connection &connection, const OwnTarget &target, const RowRead &read,
					model::Deadline deadline)
{
	const model::RowQuery &query = *read.query;
	RowIndexes indexes(target, query);
	if (const std::string probe = indexes.probe_sql(); !probe.empty())
		indexes.take_probe(
			connection.execute(probe, postgres::Parameters(target.extension.types), deadline).bytes(0, 0));
	if (query.kind == rows::Read::kNearest)
		apply_session_settings(query, connection);
	for (unsigned attempt = 0;; attempt++) {
		RowStatement statement = row_statement(target, read, indexes, attempt);
		const bool is_last = statement.is_last;
		const postgres::Result result = execute_for(query, std::move(statement.statement), connection, deadline);
		if (query.kind == rows::Read::kCount)
			return {{}, static_cast<uint64_t>(result.integer(0, 0))};
		if (!lacks_an_id(result))
			return {rows_of_result(result)};
		if (is_last)
			return {{}, 1};
	}
}

/* An operator, a function or a cast that does not exist for the types of its operands. */
bool is_type_error(const std::string &sqlstate)
{
	return sqlstate.starts_with("428") || sqlstate == "42725";
}

} /* namespace */

Rows read_shard_rows(postgres::Pool &pool, const OwnTarget &target, const RowRead &read, model::Deadline deadline)
{
	try {
		return pool.run(deadline, [&](postgres::Connection &connection) {
			return read_rows_with(connection, target, read, deadline);
		});
	} catch (const postgres::SqlError &error) {
		if (is_type_error(error.sqlstate()))
			throw model::wrong_input(model::bare_text(error));
		throw;
	}
}

} /* namespace vecext::shard */
