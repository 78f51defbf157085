/*
 * read_target.cpp: see read_target.h.
 */
#include "shard/sql/read_target.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "postgres/nul_escape.h"
#include "postgres/own_names.h"
#include "postgres/sql_text.h"
#include "vecext/filter/field_value.h"

namespace vecext::shard {

namespace {

/* Before 0.5.0, the extension has only the second. */
constexpr char kFirstById[] = "payload_first_by_point_id(regclass, jsonb, bigint, point_id, name)";
constexpr char kFirstByAnyKey[] = "payload_first_by_key(regclass, jsonb, bigint, anyelement, name)";

std::string from_sized(const std::string &rows, uint64_t points)
{
	return " FROM " + rows + " AS t" + size_comment(points);
}

} /* namespace */

std::string size_comment(uint64_t points)
{
	return " /* 2^" + std::to_string(std::bit_width(points)) + " */";
}

OwnTarget::OwnTarget(ReadTarget target) : ReadTarget(std::move(target))
{
	from = from_sized(table, points);
}

AttachedTarget::AttachedTarget(ReadTarget target) : ReadTarget(std::move(target))
{
	from = from_sized(schema.shape.subquery(), points);
}

std::string limit_sql(uint64_t limit, uint64_t offset)
{
	constexpr uint64_t most = INT64_MAX;
	std::string sql = " LIMIT " + std::to_string(std::min(limit, most));
	return offset ? sql + " OFFSET " + std::to_string(std::min(offset, most)) : sql;
}

std::string where_sql(const ReadTarget &target, const model::Filter *filter, postgres::Parameters *parameters)
{
	return filter ? " WHERE " + filter_sql(*filter, target.schema, parameters) : " WHERE true";
}

std::string from_matches(const ReadTarget &target, const model::Filter *filter, postgres::Parameters *parameters)
{
	return target.from + where_sql(target, filter, parameters);
}

std::optional<PayloadQuery> direct_query(const OwnTarget &target, const SharedFilter &filter)
{
	static const model::Filter everything;
	return target.extension.reads_indexes ? payload_query(filter ? *filter : everything, target.schema) : std::nullopt;
}

bool is_whole_filter(const std::optional<PayloadQuery> &query)
{
	return query && query->excluded.empty();
}

std::string field_type_sql(model::PayloadFieldType type)
{
	return fmt::format("'{}'", filter::name_of(field_type(type)));
}

std::string has_value_sql(const std::string &payload, const std::string &path, model::PayloadFieldType type)
{
	return postgres::own_call("payload_has_value(jsonb, text, text)",
							  {payload, postgres::path_literal(path), field_type_sql(type)});
}

std::string from_lock_on(const std::string &table)
{
	return " FROM (SELECT count(*) FROM " + table + " WHERE false) AS locked";
}

std::string index_count_sql(const OwnTarget &target, const std::string &query, bool exact)
{
	return postgres::own_call("payload_count(regclass, jsonb, boolean, name)",
							  {postgres::quote_literal(target.table), query, fmt::to_string(exact), "'payload'"});
}

bool can_find_first_by_key()
{
	return postgres::has_own(kFirstById) || postgres::has_own(kFirstByAnyKey);
}

std::string first_by_key_sql(const OwnTarget &target, const std::string &query, const std::string &wanted,
							 const std::string &start)
{
	return postgres::own_call(postgres::has_own(kFirstById) ? kFirstById : kFirstByAnyKey,
							  {postgres::quote_literal(target.table), query, wanted,
							   start.empty() ? "NULL::" + postgres::type_sql("point_id") : start, "'payload'"});
}

std::string first_by_value_sql(const OwnTarget &target, const std::string &query, const std::string &wanted,
							   const IndexedField &field, bool descending, const std::string &start)
{
	return postgres::own_call(
		"payload_first_by_value(regclass, jsonb, bigint, text, text, boolean, double precision, name)",
		{postgres::quote_literal(target.table), query, wanted, postgres::path_literal(field.path),
		 field_type_sql(field.type), descending ? "true" : "false", start, "'payload'"});
}

} /* namespace vecext::shard */
