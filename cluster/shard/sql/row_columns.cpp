/*
 * row_columns.cpp: see row_columns.h.
 */
#include "shard/sql/row_columns.h"

#include <fmt/core.h>
#include <simdjson.h>

#include "model/error.h"
#include "model/json_writer.h"
#include "model/rows.h"
#include "postgres/sql_text.h"
#include "shard/sql/vector_sql.h"

namespace vecext::shard {

namespace {

std::string without_spaces(std::string_view type)
{
	std::string text(type);
	std::erase(text, ' ');
	return text;
}

} /* namespace */

std::vector<TableColumn> table_columns(const ShardSchema &schema, bool has_keys)
{
	std::vector<TableColumn> columns = {
		{"id", "point_id", "id"}, {"version", "bigint", "version"}, {"payload", "jsonb", "payload"}};
	const auto is_taken = [&](const std::string &name) {
		return std::ranges::find(columns, name, &TableColumn::name) != columns.end();
	};
	for (const VectorColumn &vector : schema.vectors) {
		std::string name = postgres::bounded_name(vector.name.empty() ? "vector" : vector.name);
		while (is_taken(name))
			name = postgres::bounded_name(fmt::format("vector {}", name));
		columns.push_back({name, column_type(vector), vector.column, &vector});
	}
	std::string key = "shard_key";
	while (is_taken(key))
		key += '_';
	if (has_keys)
		columns.push_back({key, "jsonb", ""});
	constexpr std::string_view kSystemColumns[] = {"tableoid", "ctid", "xmin", "xmax", "cmin", "cmax"};
	for (TableColumn &column : columns)
		for (column.foreign_name = column.name;
			 rows::is_among(column.name, kSystemColumns) && is_taken(column.foreign_name);)
			column.foreign_name = postgres::bounded_name("vector " + column.foreign_name);
	return columns;
}

const TableColumn &fitting_column(const std::vector<TableColumn> &columns, std::string_view name, std::string_view type)
{
	const auto found = std::ranges::find_if(
		columns, [name](const TableColumn &column) { return column.name == name || column.foreign_name == name; });
	if (found == columns.end())
		throw model::wrong_input("The collection has no column " + model::json_bytes(name))
			.with_sqlstate(model::kColumnMismatch);
	if (without_spaces(type) != without_spaces(found->type) && type != found->type.substr(0, found->type.find('(')))
		throw model::wrong_input(fmt::format("Column {} has type {} in the collection, not {}", model::json_bytes(name),
											 found->type, model::json_bytes(type)))
			.with_sqlstate(model::kColumnMismatch);
	return *found;
}

model::JsonText key_json(const model::ShardKey &key)
{
	const auto *name = std::get_if<std::string>(&key);
	return name ? model::json_string(*name) : std::to_string(std::get<uint64_t>(key));
}

std::optional<model::ShardKey> key_of_jsonb(std::string_view bytes)
{
	simdjson::dom::parser parser;
	simdjson::dom::element value;
	if (!bytes.starts_with(rows::kJsonbVersion) ||
		parser.parse(simdjson::padded_string(postgres::read_jsonb(bytes))).get(value) != simdjson::SUCCESS)
		return std::nullopt;
	if (value.is_string())
		return std::string(value.get_string().value_unsafe());
	if (value.is_uint64())
		return value.get_uint64().value_unsafe();
	return std::nullopt;
}

} /* namespace vecext::shard */
