/*
 * tree_sql.cpp: see tree_sql.h.
 */
#include "shard/sql/tree_sql.h"

#include <fmt/format.h>

#include <array>

#include "model/error.h"
#include "postgres/own_names.h"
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

/* Integers are compared with ids as bigints. */
std::string operand_type(std::string type, std::string_view other)
{
	return other == "point_id" && (type.empty() || type.starts_with("int")) ? "bigint" : std::move(type);
}

/* The left operand, the operator and the right operand of kOperator, kAny or kAll. Operands that fit none of the
 * extension's operators exactly get PostgreSQL's, which may not exist. */
std::array<std::string, 3> resolved_operation(const RowTree &tree, const std::vector<std::string> &parts)
{
	const std::string builtin = fmt::format(" {} ", tree.name);
	if (parts.size() < 2)
		return {"", builtin, parts.back()};
	const bool has_list = tree.kind != Node::kOperator;
	const std::string given_left = type_of_tree(tree.arguments[0]);
	std::string given_right = type_of_tree(tree.arguments[1]);
	if (has_list && given_right.ends_with("[]"))
		given_right.resize(given_right.size() - 2);
	const std::string left = operand_type(given_left, given_right), right = operand_type(given_right, given_left);
	if ((tree.name != "~@" && !postgres::is_own_type(left) && !postgres::is_own_type(right)) ||
		!postgres::has_own(fmt::format("{}({}, {})", tree.name, left, right)))
		return {parts[0], builtin, parts[1]};
	/* The casts hold even for a tree whose parts have other types than they seem to. */
	const auto exact = [](const std::string &sql, const RowTree &operand, const std::string &type) {
		const bool is_certain = operand.kind == Node::kColumn || operand.kind == Node::kValue;
		return is_certain && type_of_tree(operand) == type ? sql
														   : fmt::format("({})::{}", sql, postgres::type_sql(type));
	};
	return {exact(parts[0], tree.arguments[0], left), postgres::own_operator(tree.name),
			exact(parts[1], tree.arguments[1], has_list ? right + "[]" : right)};
}

std::string list_test_sql(const RowTree &tree, const std::vector<std::string> &parts, TreeSql::Lists lists)
{
	const auto [left, name, list] = resolved_operation(tree, parts);
	if (lists == TreeSql::Lists::kAsArrays || !is_long_list(tree))
		return fmt::format("({}{}{} ({}))", left, name, tree.kind == Node::kAny ? "ANY" : "ALL", list);
	const std::string equals = name.starts_with(" OPERATOR") ? postgres::own_operator("=") : " = ";
	return fmt::format("({}{}{}ANY (SELECT unnest({})))", tree.kind == Node::kAny ? "" : "NOT ", left, equals, list);
}

std::string function_sql(std::string_view name, std::vector<std::string> parts)
{
	if (name == "payload_test" && parts.size() == 3)
		parts.emplace_back("'true'");
	if ((name == "payload_test" && parts.size() == 4) || (name == "payload_match" && parts.size() == 2))
		parts.emplace_back("NULL");
	constexpr std::string_view kSignatures[] = {"payload_test(jsonb, text, text, jsonb, jsonb)",
												"payload_match(jsonb, jsonb, jsonb)", "payload_text(jsonb)",
												"payload_text(jsonb, text)", "payload_texts(jsonb, text, text)"};
	for (const std::string_view signature : kSignatures)
		if (signature.substr(0, signature.find('(')) == name &&
			static_cast<size_t>(std::ranges::count(signature, ',')) + 1 == parts.size())
			return postgres::own_call(signature, parts);
	/* Without its schema, extract has a syntax of its own. */
	return fmt::format("{}{}({})", name == "coalesce" || name == "nullif" ? "" : "pg_catalog.", name,
					   fmt::join(parts, ", "));
}

std::string type_of_function(const RowTree &call)
{
	constexpr std::string_view kOfText[] = {"payload_text", "lower", "upper", "jsonb_typeof"};
	if (call.name == "coalesce" || call.name == "nullif")
		return call.arguments.empty() ? "" : type_of_tree(call.arguments.front());
	if (call.name == "payload_texts")
		return "text[]";
	return rows::is_among(call.name, kOfText) ? "text" : "";
}

std::string type_of_operation(const RowTree &tree)
{
	if (tree.name.starts_with("->") || tree.name.starts_with("#>"))
		return tree.name.ends_with(">>") ? "text" : "jsonb";
	const std::string left = rows::is_among(tree.name, rows::kArithmetic) ? type_of_tree(tree.arguments.front()) : "";
	return postgres::is_own_type(left) ? left : "";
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

std::string type_of_tree(const RowTree &tree)
{
	switch (tree.kind) {
	case Node::kColumn:
		return std::string(tree.type.substr(0, tree.type.find('(')));
	case Node::kValue:
		return fmt::format("{}{}", tree.value->type, tree.value->is_array ? "[]" : "");
	case Node::kCast:
		return std::string(tree.name);
	case Node::kCase:
	case Node::kCollate:
		return type_of_tree(tree.arguments.back());
	case Node::kFunction:
		return type_of_function(tree);
	case Node::kOperator:
		return type_of_operation(tree);
	default:
		return "";
	}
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
		return fmt::format("NULL::{}{}", postgres::type_sql(given.type), given.is_array ? "[]" : "");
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
		return fmt::format("({})", fmt::join(resolved_operation(tree, parts), ""));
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
		return list_test_sql(tree, parts, lists);
	case Node::kFunction:
		return function_sql(tree.name, parts);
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
