/*
 * stale_rows.cpp: see stale_rows.h.
 */
#include "embedding/stale_rows.h"

#include <fmt/core.h>

#include <array>

#include "postgres/api_role.h"
#include "postgres/transaction.h"

namespace vecext::embedding {

namespace {

/* The lock keeps the text of a locked row from being embedded again and again. OFFSET 0 keeps the look at refusals
 * to one row at a time. */
constexpr char kReadStaleRows[] = R"sql(
SELECT key::text, hashtextextended(input, 0), CASE WHEN octet_length(input) <= {most} THEN input END FROM (
	SELECT {key} AS key, {input} AS input FROM {rows} WHERE {stale} AND {after}
		AND EXISTS (SELECT FROM qdrant_storage.embedded_columns e WHERE e.number = {number}) AND NOT EXISTS (
		SELECT FROM qdrant_storage.refused_embeddings g WHERE g.embedding = {number} AND g.key = {key}
			AND g.retry_at > now() AND g.input = hashtextextended({input}, 0) OFFSET 0)
	ORDER BY {order} LIMIT {limit} FOR NO KEY UPDATE OF t SKIP LOCKED) found)sql";

/* {given} has the rows of a batch as g. CASE keeps the planner from searching the index of stale rows for them. */
constexpr char kLockUnchangedRows[] = R"sql(
SELECT g.place FROM {given} JOIN {rows} ON {matches}
WHERE CASE WHEN EXISTS (SELECT FROM qdrant_storage.embedded_columns e WHERE e.number = {number})
	THEN hashtextextended({input}, 0) = g.hash END
FOR NO KEY UPDATE OF t SKIP LOCKED)sql";

constexpr char kWriteVectors[] = "UPDATE {rows} SET {assign} FROM {given} WHERE {matches}";

constexpr char kStillStale[] = "SELECT g.place, hashtextextended({input}, 0) FROM {given} JOIN {rows} ON {matches} "
							   "WHERE CASE WHEN {stale} THEN true END";

constexpr char kGivenRows[] = "(SELECT key::text[], hash, value::{}, place"
							  " FROM unnest({}, {}, {}) WITH ORDINALITY given (key, hash, value, place)) g";

/* The planner takes stale rows for few, but at first they are all. A policy that hides rows gives an error instead of
 * an empty list. Keys are stored as texts, so their form must not vary. */
postgres::Connection::Settings embedder_settings()
{
	return {{"enable_seqscan", "off"},
			{"enable_sort", "off"},
			{"row_security", "off"},
			{"lock_timeout", "2s"},
			{"datestyle", "ISO, MDY"},
			{"intervalstyle", "iso_8601"},
			{"application_name", "vecextd embeddings"}};
}

enum class Vectors : uint8_t { kLeftOut, kSent };

postgres::Statement statement_on_rows(const char *pattern, const EmbeddedColumn &column, std::span<const StaleRow> rows,
									  const postgres::TypeOids &types, Vectors with = Vectors::kLeftOut)
{
	constexpr uint32_t kOidOfText = 25;
	std::vector<std::optional<std::string_view>> keys;
	std::vector<int64_t> hashes;
	std::vector<std::span<const float>> vectors;
	for (const StaleRow &row : rows) {
		keys.emplace_back(row.key);
		hashes.push_back(row.hash);
		vectors.push_back(with == Vectors::kSent ? std::span(row.vector) : std::span<const float>());
	}
	postgres::Parameters parameters(types);
	const std::string of_keys = parameters.add_array(keys, "text", kOidOfText);
	const std::string of_hashes = parameters.add_integers(hashes), of_vectors = parameters.add_vectors(vectors);
	const auto &sql = column.sql;
	const std::string given = fmt::format(kGivenRows, sql.type, of_keys, of_hashes, of_vectors);
	return {std::move(parameters),
			fmt::format(fmt::runtime(pattern), fmt::arg("given", given), fmt::arg("rows", sql.rows),
						fmt::arg("matches", sql.matches), fmt::arg("number", column.number),
						fmt::arg("input", sql.input), fmt::arg("assign", sql.assign), fmt::arg("stale", sql.stale))};
}

} /* namespace */

StaleRows::StaleRows(postgres::PoolSettings main, const std::string &url)
	: pool_(postgres::make_role_pool(std::move(main), postgres::kEmbedderRole, url, embedder_settings()))
{
}

std::vector<StaleRow> StaleRows::read(const EmbeddedColumn &column, const std::string &after, size_t limit) const
{
	const auto &sql = column.sql;
	postgres::Parameters parameters({});
	if (!after.empty())
		parameters.add(after, "text");
	const std::string statement =
		fmt::format(fmt::runtime(kReadStaleRows), fmt::arg("most", kMostInputBytes), fmt::arg("key", sql.key),
					fmt::arg("input", sql.input), fmt::arg("rows", sql.rows), fmt::arg("stale", sql.stale),
					fmt::arg("after", after.empty() ? "true" : sql.after.c_str()), fmt::arg("number", column.number),
					fmt::arg("order", sql.order), fmt::arg("limit", limit));
	const postgres::Result found = pool_->execute(model::kNoDeadline, statement, parameters);
	std::vector<StaleRow> rows;
	rows.reserve(found.rows());
	for (int row = 0; row < found.rows(); row++)
		rows.push_back({{found.text(row, 0), found.integer(row, 1)},
						found.is_null(row, 2) ? std::nullopt : std::optional(found.text(row, 2))});
	return rows;
}

/* The last statement sees what all triggers have done, even the deferred ones. */
std::vector<RowText> StaleRows::write(const EmbeddedColumn &column, std::span<const StaleRow> rows) const
{
	return pool_->run(model::kNoDeadline, [&](postgres::Connection &connection) {
		const postgres::RollbackGuard guard(connection);
		connection.command(postgres::kBeginBlock + std::string("SET CONSTRAINTS ALL IMMEDIATE"));
		const postgres::Statement lock = statement_on_rows(kLockUnchangedRows, column, rows, connection.types());
		const postgres::Result places = connection.execute(lock.sql, lock.parameters, model::kNoDeadline);
		std::vector<StaleRow> locked;
		locked.reserve(places.rows());
		for (int row = 0; row < places.rows(); row++)
			locked.push_back(rows[places.integer(row, 0) - 1]);
		const std::array statements{
			statement_on_rows(kWriteVectors, column, locked, connection.types(), Vectors::kSent),
			statement_on_rows(kStillStale, column, locked, connection.types())};
		const postgres::Result stale = connection.execute_all(statements, model::kNoDeadline);
		connection.command("COMMIT");
		std::vector<RowText> changed;
		changed.reserve(stale.rows());
		for (int row = 0; row < stale.rows(); row++)
			changed.push_back({locked.at(stale.integer(row, 0) - 1).key, stale.integer(row, 1)});
		return changed;
	});
}

/* A nested loop would compare each stale row with each refusal. */
model::RowsToEmbed StaleRows::count(const EmbeddedColumn &column, model::Deadline deadline) const
{
	const std::array<postgres::Statement, 2> statements = {
		{{.sql = "SELECT set_config('enable_nestloop', 'off', true)"},
		 {.sql = fmt::format(
			  "WITH g AS MATERIALIZED (SELECT * FROM qdrant_storage.refused_embeddings WHERE embedding = {}) {}",
			  column.number, column.sql.count)}}};
	const postgres::Result counts = pool_->run(
		deadline, [&](postgres::Connection &connection) { return connection.execute_all(statements, deadline); });
	return {static_cast<uint64_t>(counts.integer(0, 0)), static_cast<uint64_t>(counts.integer(0, 1))};
}

} /* namespace vecext::embedding */
