/*
 * table_shape.cpp: see table_shape.h.
 */
#include "shard/table_shape.h"

#include <fmt/format.h>

#include <algorithm>

#include "postgres/binary.h"
#include "postgres/own_names.h"
#include "postgres/sql_text.h"
#include "shard/attached/conversion.h"
#include "shard/attached/table.h"

namespace vecext::shard {

namespace {

std::string key_and_value(const TableShape &shape, const AttachedColumn &column)
{
	std::string value = shape.value(column);
	if (column.type == ColumnType::kPointId && column.name == shape.attached->id.name) /* a number stays one */
		value = fmt::format("coalesce(pg_catalog.to_jsonb({}), {}::text::jsonb)",
							postgres::own_call("point_uuid(point_id)", {value}), value);
	return postgres::quote_literal(column.name) + ", " + value;
}

} /* namespace */

std::string TableShape::id() const
{
	return attached ? value(attached->id) : "t.id";
}

std::string TableShape::point_id() const
{
	return attached ? id() + "::" + postgres::type_sql("point_id") : "t.id";
}

/* An operator for a domain over point_id could be another role's. */
std::string TableShape::compare_id(std::string_view relation) const
{
	if (attached && attached->id.type != ColumnType::kPointId)
		return fmt::format("{} {} ", id(), relation);
	return point_id() + postgres::own_operator(relation);
}

std::string TableShape::vector(const std::string &column) const
{
	return attached ? value(attached->vector(column)) : "t." + column;
}

std::string TableShape::id_array(std::span<const model::PointId> ids, postgres::Parameters *parameters) const
{
	if (!attached || attached->id.type == ColumnType::kPointId)
		return parameters->add_point_ids(ids);
	std::vector<int64_t> numbers;
	std::vector<model::Uuid> uuids;
	for (const model::PointId &one : ids)
		if (const auto *uuid = std::get_if<model::Uuid>(&one))
			uuids.push_back(*uuid);
		else if (std::get<uint64_t>(one) <= INT64_MAX)
			numbers.push_back(static_cast<int64_t>(std::get<uint64_t>(one)));
	return attached->id.type == ColumnType::kUuid ? parameters->add_uuids(uuids) : parameters->add_integers(numbers);
}

std::string TableShape::has_id(std::span<const model::PointId> ids, postgres::Parameters *parameters) const
{
	std::vector<model::PointId> sorted(ids.begin(), ids.end());
	std::ranges::sort(sorted); /* an index scan would sort them more slowly */
	return compare_id("=") + "ANY (" + id_array(sorted, parameters) + ")";
}

/* All numbers come before all UUIDs. */
std::string TableShape::has_id_from(const model::PointId &first, postgres::Parameters *parameters) const
{
	if (attached->id.type == ColumnType::kUuid && std::holds_alternative<uint64_t>(first))
		return "true";
	return fmt::format("{}({})[1]", compare_id(">="), id_array({&first, 1}, parameters));
}

std::string TableShape::payload() const
{
	constexpr size_t kPairsPerCall = 50; /* a function takes 100 arguments */
	if (!attached)
		return "t.payload";
	std::vector<std::string> parts, pairs;
	if (attached->has_payload_column() || attached->keys.empty())
		parts.push_back(members());
	for (const AttachedColumn &column : attached->keys) {
		pairs.push_back(key_and_value(*this, column));
		if (pairs.size() == kPairsPerCall || &column == &attached->keys.back()) {
			parts.push_back(fmt::format("pg_catalog.jsonb_build_object({})", fmt::join(pairs, ", ")));
			pairs.clear();
		}
	}
	return fmt::format("({})", fmt::join(parts, " || "));
}

std::string TableShape::payload_for(const std::string &path) const
{
	if (!attached)
		return "t.payload";
	const AttachedColumn *column = attached->place_of(path).column;
	return column ? "pg_catalog.jsonb_build_object(" + key_and_value(*this, *column) + ")" : members();
}

/* A vector's cast costs nothing until a migration changes the type. Then it keeps us from misreading the bytes.
 * The fingerprint gives each mapping its own prepared statements, whose result types cannot change. */
std::string TableShape::subquery() const
{
	const TableShape table{.attached = attached, .is_target = true};
	std::string list = table.id() + " AS id, 0::bigint AS version";
	for (const AttachedColumn &column : attached->vectors) {
		list += fmt::format(", {}::{} AS {}", table.value(column), column.sql_type, column.alias);
		if (!column.indexed_as.empty())
			list += fmt::format(", {}::{}({}) AS {}{}", table.value(column), postgres::type_sql(column.indexed_as),
								column.dimensions, column.alias, kIndexedCast);
	}
	for (const AttachedColumn &column : attached->keys)
		list += fmt::format(", {} AS {}", table.value(column), column.alias);
	if (attached->has_payload_column())
		list += fmt::format(", {} AS {}", table.value(attached->payload), attached->payload.alias);
	return fmt::format("(SELECT {} FROM {} AS t WHERE {} /* {:x} */)", list, attached->relation, table.is_point(),
					   attached->fingerprint);
}

std::string TableShape::is_point() const
{
	if (is_integer(attached->id.type))
		return id() + " >= 0";
	return attached->id.is_nullable ? id() + " IS NOT NULL" : "true";
}

std::string TableShape::value(const AttachedColumn &column) const
{
	if (!is_target)
		return "t." + column.alias;
	const std::string raw = "t." + postgres::quote_identifier(column.name);
	return column.type == ColumnType::kJson ? json_as_jsonb(raw) : raw;
}

std::string TableShape::members() const
{
	if (!attached->has_payload_column())
		return "'{}'::jsonb";
	return fmt::format("CASE jsonb_typeof({0}) WHEN 'object' THEN {0} ELSE '{{}}' END", value(attached->payload));
}

} /* namespace vecext::shard */
