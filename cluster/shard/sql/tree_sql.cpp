/*
 * tree_sql.cpp: see tree_sql.h.
 */
#include "shard/sql/tree_sql.h"

#include <fmt/format.h>

#include "model/error.h"
#include "postgres/sql_text.h"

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

bool is_cast_or_division(const RowTree &tree)
{
	return tree.kind == Node::kCast || tree.name == "/" || tree.name == "%";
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

bool is_long_list(const RowTree &tree)
{
	constexpr size_t kLongestCompared = 32;
	const RowValue *list = tree.arguments[1].value;
	return tree.name == (tree.kind == Node::kAny ? "=" : "<>") && list && list->is_array &&
		   list->elements().size() > kLongestCompared;
}

bool is_json_string(const RowTree &tree)
{
	return tree.value && tree.value->type == "jsonb" && tree.value->bytes && tree.value->bytes->ends_with('"');
}

std::string case_sql(const std::vector<std::string> &parts)
{
	std::string sql = "CASE";
	for (size_t i = 0; i + 1 < parts.size(); i += 2)
		sql += fmt::format(" WHEN {} THEN {}", parts[i], parts[i + 1]);
	return fmt::format("{} ELSE {} END", sql, parts.back());
}

} /* namespace */

bool may_use_index(const RowTree &condition)
{
	return condition.kind != Node::kAll && !condition.contains(is_distance) &&
		   condition.contains([](const RowTree &part) { return is_payload_filter(part) || part.is_column("id"); });
}

bool may_fail(const RowTree &tree)
{
	return tree.contains(is_cast_or_division);
}

TreeSql::TreeSql(const ReadTarget &target, const RowRead &read, postgres::Parameters *parameters)
	: target_(target), read_(read), columns_(table_columns(target.schema, !read.key.empty())), parameters_(parameters)
{
}

std::string TreeSql::column(std::string_view name, std::string_view type)
{
	const TableColumn &found = fitting_column(columns_, name, type);
	return found.stored.empty() ? parameters_->add_jsonb(read_.key) : "t." + found.stored;
}

std::string TreeSql::value(const RowValue &given)
{
	if (!given.bytes)
		return fmt::format("NULL::{}{}", given.type, given.is_array ? "[]" : "");
	if (!given.is_array)
		return parameters_->add(std::string(*given.bytes), given.type);
	std::vector<rows::Field> elements = given.elements();
	const auto *builtin = std::ranges::find(rows::kBuiltinTypes, given.type, &rows::BuiltinType::name);
	if (builtin != std::end(rows::kBuiltinTypes))
		return parameters_->add_array(elements, given.type, builtin->oid);
	std::erase_if(elements, [](const rows::Field &id) { return id && !model::is_point_id(*id); });
	return parameters_->add_array(elements, given.type, parameters_->types().point_id);
}

/* Searches that differ in the value of payload_test() share a plan. A scan needs it for its estimate. */
bool TreeSql::wants_constant(const RowTree &tree, size_t place) const
{
	constexpr size_t kTestedValue = 3;
	if (tree.name == "payload_test" && place == kTestedValue)
		return read_.query->kind != rows::Read::kNearest;
	return is_payload_filter(tree) || rows::is_among(tree.name, rows::kArithmetic);
}

std::string TreeSql::argument(const RowTree &tree, size_t place, Lists lists)
{
	const RowValue *given = tree.arguments[place].value;
	if (given && may_fail_in_planner(tree))
		return fmt::format("(SELECT {})", value(*given));
	if (given && given->bytes && !given->is_array && wants_constant(tree, place))
		if (const auto text = constant_text(given->type, *given->bytes))
			return fmt::format("{}::{}", postgres::quote_literal(*text), given->type);
	return of(tree.arguments[place], lists);
}

/* The operators of jsonb compare two strings by the database's collation, and the caller's is by code point. A string
 * of an operand would double the text at each level, so the subquery names both once. */
std::string TreeSql::operation(const RowTree &tree, const std::vector<std::string> &parts) const
{
	if (target_.extension.by_code_point || !rows::is_among(tree.name, rows::kOrderings) ||
		std::ranges::none_of(tree.arguments, is_json_string))
		return fmt::format("({} {} {})", parts.size() > 1 ? parts[0] : "", tree.name, parts.back());
	return fmt::format("(SELECT CASE WHEN jsonb_typeof(a) = jsonb_typeof(b) THEN a ->> 0 COLLATE \"C\" {1} (b ->> 0)"
					   " ELSE a {1} b END FROM (SELECT {0}, {2}) AS t (a, b))",
					   parts[0], tree.name, parts[1]);
}

std::string TreeSql::of(const RowTree &tree, Lists lists)
{
	if (tree.kind == Node::kOperator && std::ranges::any_of(tree.arguments, equals_no_id))
		return tree.name == "<>" ? "true" : "false";
	std::vector<std::string> parts(tree.arguments.size());
	for (size_t i = 0; i < parts.size(); i++)
		parts[i] = argument(tree, i, lists);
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
		return operation(tree, parts);
	case Node::kAny:
	case Node::kAll:
		return fmt::format(fmt::runtime(lists == Lists::kAsArrays || !is_long_list(tree) ? "({0} {1} {2} ({3}))"
										: tree.kind == Node::kAny ? "({0} IN (SELECT unnest({3})))"
																  : "({0} NOT IN (SELECT unnest({3})))"),
						   parts[0], tree.name, tree.kind == Node::kAny ? "ANY" : "ALL", parts[1]);
	case Node::kFunction: /* extract has a syntax of its own */
		return fmt::format("{}{}({})", tree.name == "extract" ? "pg_catalog." : "", tree.name, fmt::join(parts, ", "));
	case Node::kIsDistinct:
		return fmt::format("({} IS DISTINCT FROM {})", parts[0], parts[1]);
	case Node::kCase:
		return case_sql(parts);
	case Node::kCollate:
		return fmt::format("({} COLLATE \"{}\")", parts[0],
						   tree.name == rows::kUnicodeCollation && target_.extension.maps_unicode ? "default"
																								  : tree.name);
	case Node::kCast:
		break;
	}
	return fmt::format("{}::{}", parts[0], tree.name);
}

} /* namespace vecext::shard */
