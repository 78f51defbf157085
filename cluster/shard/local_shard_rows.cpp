/*
 * local_shard_rows.cpp: a shard's part of a read from SQL.
 */
#include <fmt/format.h>

#include "model/rows.h"
#include "postgres/sql_error.h"
#include "shard/local_shard.h"
#include "shard/sql/row_sql.h"
#include "shard/sql/search_settings.h"

namespace vecext::shard {

namespace {

/* Each search of the API sets these for itself, so none is left behind. */
void apply_session_settings(const rows::Settings &settings, postgres::Connection &connection)
{
	if (connection.extension().reads_indexes)
		connection.set("hnsw.exact_search", settings.exact_search ? "on" : "off");
	connection.set("hnsw.iterative_scan", "off");
	connection.set("hnsw.ef_search", std::to_string(std::clamp(settings.ef_search, kMinEf, kMaxEf)));
	connection.set("hnsw.rescore", std::string(rows::kRescoreNames[settings.rescore]));
	connection.set("hnsw.oversampling", fmt::to_string(std::min(settings.oversampling, kMaxOversampling)));
	connection.set("inverted.candidates", std::to_string(std::clamp<uint64_t>(settings.candidates, 1, kMaxCandidates)));
}

bool lacks_an_id(const postgres::Result &result)
{
	for (int row = 0; row < result.rows(); row++)
		if (result.is_null(row, 0))
			return true;
	return false;
}

std::vector<Row> rows_of_result(const postgres::Result &result)
{
	std::vector<Row> found(static_cast<size_t>(result.rows()));
	for (int i = 0; i < result.rows(); i++) {
		Row &row = found[static_cast<size_t>(i)];
		row.id = postgres::read_point_id(result.bytes(i, 0));
		for (int column = 1; column < PQnfields(result.get()); column++)
			rows::put_field(row.fields, result.is_null(i, column) ? rows::Field() : result.bytes(i, column));
	}
	return found;
}

/* An operator or a cast that does not exist for the types of its operands. */
bool is_type_error(const std::string &sqlstate)
{
	return sqlstate.starts_with("428") || sqlstate == "42725";
}

} /* namespace */

Rows LocalShard::answer(const ShardSchema &schema, const RowRead &read, model::Deadline deadline)
{
	const model::RowQuery &query = *read.query;
	const bool counts = query.kind == rows::Read::kCount;
	if (counts && query.conditions.empty() && !read.filter)
		return {{}, schema.shape.takes_sql_writes ? answer(schema, PointCount(), deadline) : points()};
	const auto run = [&](Recheck recheck) {
		postgres::Parameters parameters(pool_->types());
		const RowSql parts = row_sql(schema, read, recheck, &parameters);
		const std::string sql = parts.select + from_table(schema) + where(read.filter.get(), schema, &parameters) +
								parts.conditions + (counts ? "" : parts.order + limit_sql(read.limit));
		return pool_->run(deadline, [&](postgres::Connection &connection) {
			if (query.kind == rows::Read::kNearest)
				apply_session_settings(query.settings, connection);
			return connection.execute(sql, parameters, deadline);
		});
	};
	try {
		postgres::Result result = run(Recheck::kDeferred);
		if (lacks_an_id(result))
			result = run(Recheck::kInPlace);
		return counts ? Rows{{}, static_cast<uint64_t>(result.integer(0, 0))} : Rows{rows_of_result(result)};
	} catch (const postgres::SqlError &error) {
		if (is_type_error(error.sqlstate()))
			throw model::wrong_input(model::bare_text(error));
		throw;
	}
}

} /* namespace vecext::shard */
