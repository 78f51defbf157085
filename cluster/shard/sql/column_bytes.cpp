/*
 * column_bytes.cpp: see column_bytes.h.
 */
#include "shard/sql/column_bytes.h"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>

#include "shard/sql/vector_sql.h"

namespace vecext::shard {

namespace {

/* NULL for a point without the vector. The type's header has 12 or 8 bytes, and the division drops PostgreSQL's. */
std::string element_bytes_sql(const VectorColumn &vector)
{
	if (vector.sparse)
		return fmt::format("(pg_column_size(t.{}) - 12) / 8 * 8", vector.column);
	if (!vector.params.multivector)
		return fmt::format("CASE WHEN t.{} IS NOT NULL THEN {} END", vector.column, bytes_of(vector.params));
	return fmt::format("(pg_column_size(t.{}) - 8) / {} * {}", vector.column, stored_bytes_of(vector.params),
					   bytes_of(vector.params));
}

/* A view has no pages to sample. */
std::string sample_sql(const std::string &table, const TableShape &shape, double rows, postgres::Parameters *parameters)
{
	constexpr double kSampledPoints = 2000;
	if (shape.attached)
		return fmt::format("(SELECT * FROM {} AS t LIMIT 200) AS t", shape.subquery());
	return fmt::format("{} AS t TABLESAMPLE SYSTEM ({}) REPEATABLE (0)", table,
					   parameters->add_number(100 * kSampledPoints / std::max(rows, kSampledPoints)));
}

} /* namespace */

ColumnBytes sampled_column_bytes(postgres::Pool &pool, const std::string &table, const ShardSchema &schema,
								 uint64_t points, model::Deadline deadline)
{
	constexpr int kEmptyPayloadBytes = 8;
	const auto rows = static_cast<double>(points);
	postgres::Parameters parameters(pool.types());
	std::string sums =
		fmt::format("sum(greatest(pg_column_size({}) - {}, 0))", schema.shape.payload(), kEmptyPayloadBytes);
	for (const VectorColumn &vector : schema.vectors)
		sums += fmt::format(", sum(pg_column_size(t.{})), sum({})", vector.column, element_bytes_sql(vector));
	const std::string sql = fmt::format("SELECT unnest(ARRAY[{}])::float8 / count(*) FROM {}", sums,
										sample_sql(table, schema.shape, rows, &parameters));
	const postgres::Result averages = pool.execute(deadline, sql, parameters);
	const auto total = [&](int row) -> uint64_t {
		return averages.is_null(row, 0) ? 0 : std::llround(rows * postgres::read_float8(averages.bytes(row, 0)));
	};
	ColumnBytes bytes;
	int row = 0;
	bytes.payloads = total(row++);
	for (const VectorColumn &vector : schema.vectors) {
		bytes.stored[vector.name] = total(row++);
		bytes.elements += total(row++);
	}
	return bytes;
}

} /* namespace vecext::shard */
