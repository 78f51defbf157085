/*
 * registry.cpp: see registry.h.
 */
#include "embedding/registry.h"

#include <fmt/core.h>

namespace vecext::embedding {

namespace {

/* An open transaction that has called stop_embedding() locks the column's row. */
constexpr std::chrono::seconds kRegistryPatience{10};

/* EXISTS spares the call of describe_embeddings() for a model without columns. */
constexpr char kListColumns[] = R"sql(
SELECT number, relation, column_name::text, coalesce(fault, ''), coalesce(problem, ''), coalesce(dimensions, 0)::bigint,
	sql ->> 'rows', sql ->> 'order', sql ->> 'key', sql ->> 'matches', sql ->> 'after', sql ->> 'stale', sql ->> 'input',
	sql ->> 'type', sql ->> 'assign', sql ->> 'count'
FROM qdrant_storage.describe_embeddings()
WHERE EXISTS (SELECT FROM qdrant_storage.embedded_columns WHERE {0} = '' OR lower(model) = lower({0}))
	AND ({0} = '' OR lower(model) = lower({0})))sql";

/* Other hardware or a quantized copy of the model moves a vector far less than that. */
constexpr char kConfirmProbe[] = R"sql(
WITH first AS (UPDATE qdrant_storage.embedded_columns SET probe = {1} WHERE number = {0} AND probe IS NULL)
SELECT coalesce((SELECT sum(a * b) >= 0.95 * sqrt(sum(a * a) * sum(b * b)) AND count(a) = count(b)
	FROM qdrant_storage.embedded_columns, unnest(probe, {1}) pair (a, b) WHERE number = {0} AND probe IS NOT NULL), true))sql";

constexpr char kRefuseRow[] = R"sql(
INSERT INTO qdrant_storage.refused_embeddings
SELECT number, {1}::text[], {2}, {3}, attempts, now() + least('1 day', interval '1 minute' * 4 ^ least(attempts - 1, 6))
FROM qdrant_storage.embedded_columns, LATERAL (SELECT greatest({4}, (SELECT attempts + 1 FROM qdrant_storage.refused_embeddings
	WHERE (embedding, key, input) = (number, {1}::text[], {2})))) next (attempts)
WHERE number = {0}
ON CONFLICT (embedding, key) DO UPDATE
SET (input, reason, attempts, retry_at) = (excluded.input, excluded.reason, excluded.attempts, excluded.retry_at))sql";

} /* namespace */

postgres::Result Registry::run(const std::string &sql, const postgres::Parameters &parameters) const
{
	return pool_->execute(std::chrono::steady_clock::now() + kRegistryPatience, sql, parameters);
}

void Registry::publish_models(const std::vector<config::InferenceModel> &models) const
{
	std::vector<std::string> names(models.size());
	std::ranges::transform(models, names.begin(), &config::InferenceModel::name);
	postgres::Parameters parameters(pool_->types());
	const std::string sql =
		fmt::format("WITH gone AS (DELETE FROM qdrant_storage.embedding_models WHERE name <> ALL ({0}))"
					" INSERT INTO qdrant_storage.embedding_models SELECT unnest({0}) ON CONFLICT DO NOTHING",
					parameters.add_texts(names));
	pool_->execute(model::kNoDeadline, sql, parameters);
}

std::vector<EmbeddedColumn> Registry::columns_of(const std::string &model_name, model::Deadline deadline) const
{
	postgres::Parameters parameters(pool_->types());
	const std::string sql = fmt::format(kListColumns, parameters.add_text(model_name));
	const postgres::Result found = pool_->execute(deadline, sql, parameters);
	std::vector<EmbeddedColumn> columns;
	columns.reserve(found.rows());
	for (int row = 0; row < found.rows(); row++) {
		const auto text = [&](int place) { return found.text(row, place); };
		columns.push_back(
			{found.integer(row, 0),
			 text(1),
			 text(2),
			 text(3),
			 text(4),
			 static_cast<size_t>(found.integer(row, 5)),
			 {text(6), text(7), text(8), text(9), text(10), text(11), text(12), text(13), text(14), text(15)}});
	}
	return columns;
}

void Registry::set_problem(const EmbeddedColumn &column, const std::string &problem) const
{
	postgres::Parameters parameters(pool_->types());
	const std::string number = parameters.add_integer(column.number), text = parameters.add_text(problem);
	run(fmt::format("UPDATE qdrant_storage.embedded_columns SET problem = nullif({}, '') WHERE number = {}", text,
					number),
		parameters);
}

bool Registry::confirm_probe(const EmbeddedColumn &column, std::span<const float> vector) const
{
	postgres::Parameters parameters(pool_->types());
	const std::string number = parameters.add_integer(column.number);
	const std::string numbers = parameters.add_numbers(std::vector<double>(vector.begin(), vector.end()));
	return run(fmt::format(kConfirmProbe, number, numbers), parameters).boolean(0, 0);
}

void Registry::refuse(const EmbeddedColumn &column, const RowText &row, const std::string &reason, Blame blame) const
{
	constexpr int64_t kAttemptsForADay = 7;
	postgres::Parameters parameters(pool_->types());
	const std::string number = parameters.add_integer(column.number), key = parameters.add(row.key, "text");
	const std::string hash = parameters.add_integer(row.hash), why = parameters.add_text(reason);
	const std::string attempts = parameters.add_integer(blame == Blame::kCertain ? kAttemptsForADay : 1);
	run(fmt::format(kRefuseRow, number, key, hash, why, attempts), parameters);
}

void Registry::forget_old_refusals() const
{
	run("DELETE FROM qdrant_storage.refused_embeddings WHERE retry_at < now() - interval '1 day'",
		postgres::Parameters(pool_->types()));
}

} /* namespace vecext::embedding */
