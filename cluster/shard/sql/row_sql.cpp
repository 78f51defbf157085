/*
 * row_sql.cpp: see row_sql.h.
 */
#include "shard/sql/row_sql.h"

#include <fmt/format.h>

#include "model/error.h"
#include "model/rows.h"
#include "postgres/sql_text.h"
#include "shard/sql/filter_sql.h"
#include "shard/sql/implied_filter.h"
#include "shard/sql/row_columns.h"

namespace vecext::shard {

using model::RowTree;
using model::RowValue;
using rows::Node;

namespace {

bool is_payload_filter(const RowTree &tree)
{
	return tree.kind != Node::kColumn && (tree.name == "~@" || tree.name.starts_with("payload_"));
}

bool is_distance(const RowTree &tree)
{
	return tree.kind == Node::kOperator && rows::is_among(tree.name, rows::kDistances);
}

bool may_use_index(const RowTree &condition)
{
	return !condition.contains(is_distance) &&
		   condition.contains([](const RowTree &part) { return is_payload_filter(part) || part.is_column("id"); });
}

bool is_cast_or_division(const RowTree &tree)
{
	return tree.kind == Node::kCast || tree.name == "/" || tree.name == "%";
}

/* An earlier condition may be meant to guard it. */
bool may_fail(const RowTree &condition)
{
	return condition.contains(is_cast_or_division);
}

/* The planner would compute it before any guard, unless a subquery hides its values. */
bool may_fail_in_planner(const RowTree &tree)
{
	return is_cast_or_division(tree) && !tree.contains([](const RowTree &part) { return part.kind == Node::kColumn; });
}

bool equals_no_id(const RowTree &tree)
{
	const RowValue *value = tree.value;
	return value && value->type == "point_id" && !value->is_array && value->bytes && !model::is_point_id(*value->bytes);
}

/* Unset for other types. */
std::optional<std::string> constant_text(std::string_view type, std::string_view bytes)
{
	if (type == "float8" && bytes.size() == sizeof(double))
		return fmt::to_string(postgres::read_float8(bytes));
	if (type != "text" && (type != "jsonb" || !bytes.starts_with(rows::kJsonbVersion)))
		return std::nullopt;
	if (bytes.find('\0') != bytes.npos)
		throw model::wrong_input("A text in a condition has the byte 0");
	return std::string(bytes.substr(type == "jsonb" ? 1 : 0));
}

struct TreeWriter {
	const RowRead &read;
	const std::vector<TableColumn> columns;
	postgres::Parameters *parameters;
	std::string deferred{};

	std::string column(std::string_view name, std::string_view type)
	{
		const TableColumn &found = fitting_column(columns, name, type);
		return found.stored.empty() ? parameters->add_jsonb(read.key) : "t." + found.stored;
	}

	std::string value(const RowValue &given) const
	{
		if (!given.bytes)
			return fmt::format("NULL::{}{}", given.type, given.is_array ? "[]" : "");
		if (!given.is_array)
			return parameters->add(std::string(*given.bytes), given.type);
		std::vector<rows::Field> elements = given.elements();
		const auto *builtin = std::ranges::find(rows::kBuiltinTypes, given.type, &rows::BuiltinType::name);
		if (builtin != std::end(rows::kBuiltinTypes))
			return parameters->add_array(elements, given.type, builtin->oid);
		std::erase_if(elements, [](const rows::Field &id) { return id && !model::is_point_id(*id); });
		return parameters->add_array(elements, given.type, parameters->types().point_id);
	}

	/* Searches that differ in the value of payload_test() share a plan. A scan needs it for its estimate. */
	bool wants_constant(const RowTree &tree, size_t place) const
	{
		constexpr size_t kTestedValue = 3;
		if (tree.name == "payload_test" && place == kTestedValue)
			return read.query->kind != rows::Read::kNearest;
		return is_payload_filter(tree) || rows::is_among(tree.name, rows::kArithmetic);
	}

	std::string argument(const RowTree &tree, size_t place)
	{
		const RowValue *given = tree.arguments[place].value;
		if (given && may_fail_in_planner(tree))
			return fmt::format("(SELECT {})", value(*given));
		if (given && given->bytes && !given->is_array && wants_constant(tree, place))
			if (const auto text = constant_text(given->type, *given->bytes))
				return fmt::format("{}::{}", postgres::quote_literal(*text), given->type);
		return sql(tree.arguments[place]);
	}

	std::string sql(const RowTree &tree)
	{
		if (tree.kind == Node::kOperator && std::ranges::any_of(tree.arguments, equals_no_id))
			return tree.name == "<>" ? "true" : "false";
		std::vector<std::string> parts(tree.arguments.size());
		for (size_t i = 0; i < parts.size(); i++)
			parts[i] = argument(tree, i);
		switch (tree.kind) {
		case Node::kColumn:
			return column(tree.name, tree.type);
		case Node::kValue:
			return value(*tree.value);
		case Node::kAnd:
		case Node::kOr:
			return fmt::format("({})", fmt::join(parts, tree.kind == Node::kAnd ? " AND " : " OR "));
		case Node::kNot:
			return fmt::format("(NOT {})", parts[0]);
		case Node::kIsNull:
			return fmt::format("({} IS NULL)", parts[0]);
		case Node::kOperator:
			return fmt::format("({} {} {})", parts.size() > 1 ? parts[0] : "", tree.name, parts.back());
		case Node::kAny:
		case Node::kAll:
			return fmt::format("({} {} {} ({}))", parts[0], tree.name, tree.kind == Node::kAny ? "ANY" : "ALL",
							   parts[1]);
		case Node::kFunction:
			return fmt::format("{}({})", tree.name, fmt::join(parts, ", "));
		case Node::kCast:
			break;
		}
		return fmt::format("{}::{}", parts[0], tree.name);
	}

	/* A scan hides the conditions without an index from the planner. It would guess that few rows pass them, and
	 * read the whole table for each page. It could also answer a bound on a distance from the graph.
	 * A condition beside its implied filter is hidden so that it does not count twice. */
	std::string conditions(const ShardSchema &schema, bool may_defer)
	{
		std::string open, hidden;
		for (const RowTree &condition : read.query->conditions) {
			if (const std::optional<model::Filter> implied = implied_filter(condition, schema)) {
				open += " AND " + filter_sql(*implied, schema, parameters);
				(may_defer ? deferred : hidden) += " AND " + sql(condition);
				continue;
			}
			const bool is_guarded = !hidden.empty() && may_fail(condition);
			const bool is_open = !is_guarded && (read.query->kind == rows::Read::kNearest || may_use_index(condition));
			(is_open ? open : hidden) += " AND " + sql(condition);
		}
		if (read.from)
			open += " AND t.id >= " + parameters->add_point_id(*read.from);
		return hidden.empty() ? open : fmt::format("{} AND coalesce(true{}, false)", open, hidden);
	}
};

} /* namespace */

RowSql row_sql(const ShardSchema &schema, const RowRead &read, Recheck recheck, postgres::Parameters *parameters)
{
	const model::RowQuery &query = *read.query;
	TreeWriter writer{read, table_columns(schema, !read.key.empty()), parameters};
	const bool may_defer = recheck == Recheck::kDeferred && query.kind == rows::Read::kNearest &&
						   !may_fail(*query.distance) && std::ranges::none_of(query.conditions, may_fail);
	RowSql out{"SELECT count(*)", writer.conditions(schema, may_defer), ""};
	if (query.kind == rows::Read::kCount)
		return out;
	out.select = fmt::format("SELECT CASE WHEN true{} THEN t.id END, {}::float8", writer.deferred,
							 query.distance ? writer.sql(*query.distance) : "NULL");
	for (const model::RowColumn &column : query.columns)
		out.select += ", " + writer.column(column.name, column.type);
	out.order = query.kind == rows::Read::kScan
					? " ORDER BY 1"
					: fmt::format(" ORDER BY 2 {} NULLS {}", query.direction.descending ? "DESC" : "ASC",
								  query.direction.nulls_first ? "FIRST" : "LAST");
	return out;
}

} /* namespace vecext::shard */
