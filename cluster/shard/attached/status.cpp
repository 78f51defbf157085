/*
 * status.cpp: see status.h.
 */
#include "shard/attached/status.h"

#include <fmt/format.h>

#include "postgres/nul_escape.h"
#include "shard/attached/table.h"
#include "shard/sql/read_target.h"
#include "shard/shard_schema.h"
#include "vecext/filter/field_value.h"

namespace vecext::shard {

namespace {

/* It asks for policies itself, because the mapping may be a second old. */
constexpr char kAttachedStatus[] = R"(SELECT unnest(ARRAY[
	CASE WHEN count(*) < 10000 THEN count(*)
		WHEN {estimate} > 100000 AND NOT row_security_active({name}) THEN {estimate}
		ELSE (SELECT count(*) FROM {rows} AS t) END,
	pg_table_size({name}::regclass), count(*){fields}])
FROM (SELECT * FROM {rows} AS t LIMIT 10000) AS t)";

enum StatusRow : uint8_t { kPointsRow, kBytesRow, kSampleRow, kFirstFieldRow };

/* A long text need not be fetched to know that it is one. */
std::string has_field_value(const TableShape &shape, const IndexedField &field)
{
	const auto [column, rest] = shape.attached->place_of(field.path);
	if (column && rest.empty() && !column->is_array && !is_fraction(column->type) && !is_time(column->type))
		return shape.value(*column) + " IS NOT NULL";
	return has_value_sql(shape.payload_for(field.path), field.path, field.type);
}

} /* namespace */

ShardStatus attached_status(postgres::Pool &pool, const TableShape &shape, uint64_t estimate, const StatusRead &read,
							model::Deadline deadline)
{
	constexpr std::chrono::seconds kLongestWait{
		60}; /* a description has no timeout, and a migration may hold the table */
	std::string fields;
	for (const IndexedField &field : read.fields)
		fields += ", count(*) FILTER (WHERE " + has_field_value(shape, field) + ")";
	postgres::Parameters parameters(pool.types());
	const std::string name = parameters.add(shape.attached->relation, "text");
	const std::string sql = fmt::format(fmt::runtime(kAttachedStatus), fmt::arg("name", name),
										fmt::arg("estimate", parameters.add_integer(static_cast<int64_t>(estimate))),
										fmt::arg("rows", shape.subquery()), fmt::arg("fields", fields));
	const postgres::Result result =
		pool.execute(deadline.not_after(std::chrono::steady_clock::now() + kLongestWait), sql, parameters);
	const auto number = [&](int row) { return static_cast<uint64_t>(result.integer(row, 0)); };
	ShardStatus status;
	status.points = number(kPointsRow);
	status.table_bytes = number(kBytesRow);
	for (int row = kFirstFieldRow; row < result.rows(); row++)
		status.field_points.push_back(number(row) * status.points / std::max<uint64_t>(number(kSampleRow), 1));
	return status;
}

} /* namespace vecext::shard */
