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

constexpr char kWriteVectors[] = R"sql(
WITH locked AS MATERIALIZED (
	SELECT g.* FROM (SELECT key::text[], hash, value::{type}, place
		FROM unnest({keys}, {hashes}, {vectors}) WITH ORDINALITY given (key, hash, value, place)) g JOIN {rows} ON {matches}
	WHERE CASE WHEN EXISTS (SELECT FROM qdrant_storage.embedded_columns e WHERE e.number = {number})
		THEN hashtextextended({input}, 0) = g.hash END
	FOR NO KEY UPDATE OF t SKIP LOCKED),
written AS (UPDATE {rows} SET {assign} FROM locked g WHERE {matches})
SELECT place FROM locked)sql";

constexpr char kStillStale[] = R"sql(
SELECT place, hashtextextended({input}, 0)
FROM (SELECT key::text[], place FROM unnest({keys}) WITH ORDINALITY given (key, place)) g JOIN {rows} ON {matches}
WHERE CASE WHEN {stale} THEN true END)sql";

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

std::string add_keys(postgres::Parameters &parameters, std::span<const StaleRow> rows)
{
	constexpr uint32_t kOidOfText = 25;
	std::vector<std::optional<std::string_view>> keys(rows.size());
	std::ranges::transform(rows, keys.begin(), [](const StaleRow &row) { return std::string_view(row.key); });
	return parameters.add_array(keys, "text", kOidOfText);
}

postgres::Statement write_statement(const EmbeddedColumn &column, std::span<const StaleRow> rows,
									const postgres::TypeOids &types)
{
	std::vector<int64_t> hashes;
	std::vector<std::span<const float>> vectors;
	for (const StaleRow &row : rows) {
		hashes.push_back(row.hash);
		vectors.emplace_back(row.vector);
	}
	postgres::Parameters parameters(types);
	const std::string keys = add_keys(parameters, rows), of_hashes = parameters.add_integers(hashes);
	const std::string of_vectors = parameters.add_vectors(vectors);
	const auto &sql = column.sql;
	return {std::move(parameters),
			fmt::format(fmt::runtime(kWriteVectors), fmt::arg("keys", keys), fmt::arg("hashes", of_hashes),
						fmt::arg("vectors", of_vectors), fmt::arg("type", sql.type), fmt::arg("rows", sql.rows),
						fmt::arg("matches", sql.matches), fmt::arg("number", column.number),
						fmt::arg("input", sql.input), fmt::arg("assign", sql.assign))};
}

postgres::Statement still_stale_statement(const EmbeddedColumn &column, std::span<const StaleRow> rows,
										  const postgres::TypeOids &types)
{
	postgres::Parameters parameters(types);
	const std::string keys = add_keys(parameters, rows);
	const auto &sql = column.sql;
	return {std::move(parameters),
			fmt::format(fmt::runtime(kStillStale), fmt::arg("keys", keys), fmt::arg("rows", sql.rows),
						fmt::arg("matches", sql.matches), fmt::arg("input", sql.input), fmt::arg("stale", sql.stale))};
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
		const std::array statements{write_statement(column, rows, connection.types()),
									still_stale_statement(column, rows, connection.types())};
		std::vector<postgres::Result> earlier;
		const postgres::Result stale = connection.execute_all(statements, model::kNoDeadline, &earlier);
		connection.command("COMMIT");
		std::vector<bool> was_locked(rows.size() + 1);
		for (int row = 0; row < earlier.back().rows(); row++)
			was_locked.at(earlier.back().integer(row, 0)) = true;
		std::vector<RowText> changed;
		for (int row = 0; row < stale.rows(); row++)
			if (const int64_t place = stale.integer(row, 0); was_locked.at(place))
				changed.push_back({rows[place - 1].key, stale.integer(row, 1)});
		return changed;
	});
}

model::RowsToEmbed StaleRows::count(const EmbeddedColumn &column, model::Deadline deadline) const
{
	const postgres::Result counts = pool_->execute(
		deadline,
		fmt::format("WITH g AS MATERIALIZED (SELECT * FROM qdrant_storage.refused_embeddings WHERE embedding = {}) {}",
					column.number, column.sql.count),
		postgres::Parameters({}));
	return {static_cast<uint64_t>(counts.integer(0, 0)), static_cast<uint64_t>(counts.integer(0, 1))};
}

} /* namespace vecext::embedding */
