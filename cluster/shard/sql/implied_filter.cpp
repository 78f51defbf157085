/*
 * implied_filter.cpp: see implied_filter.h.
 */
#include "shard/sql/implied_filter.h"

#include <fmt/format.h>
#include <simdjson.h>

#include "postgres/nul_escape.h"
#include "postgres/sql_text.h"
#include "shard/sql/row_values.h"

namespace vecext::shard {

using model::PayloadFieldType;
using model::RowTree;
using model::RowValue;
using rows::Node;

namespace {

/* ---- the field that a tree reads ---- */

bool is_simple_key(const rows::Field &key)
{
	const auto is_simple = [](unsigned char letter) { return std::isalnum(letter) || letter == '_' || letter == '-'; };
	return key && !key->empty() && std::ranges::all_of(*key, is_simple);
}

/* "a.b" for payload -> 'a' ->> 'b' and its other spellings, or else "". In a list, a number may be an array's index. */
std::string path_of_arrows(const RowTree &tree)
{
	constexpr std::string_view kArrows[] = {"->", "->>", "#>", "#>>"};
	const RowValue *keys =
		tree.kind == Node::kOperator && rows::is_among(tree.name, kArrows) ? tree.arguments[1].value : nullptr;
	if (!keys || keys->type != "text")
		return "";
	std::string path = path_of_arrows(tree.arguments[0]);
	if (path.empty() && !tree.arguments[0].is_column("payload"))
		return "";
	for (const rows::Field &key : keys->elements()) {
		if (!is_simple_key(key) || (keys->is_array && key->find_first_not_of("-0123456789") == std::string_view::npos))
			return "";
		path += fmt::format("{}{}", path.empty() ? "" : ".", *key);
	}
	return keys->bytes ? path : "";
}

std::optional<IndexedField> indexed_field(const std::string &path, const ShardSchema &schema)
{
	const model::PayloadFieldSchema *index = path.empty() ? nullptr : schema.payload_index(path);
	if (!index || index->nested || index->type == PayloadFieldType::kGeo || index->type == PayloadFieldType::kText)
		return std::nullopt;
	return IndexedField{path, index->type};
}

/* An indexed field as a jsonb, as a text, or cast to a type that keeps the order of its values. */
struct FieldRead {
	enum class Form : uint8_t { kJson, kText, kCast };

	IndexedField field;
	Form form;
	std::string_view type{}; /* of the last cast */
	bool is_cast_once = false;
};
using Form = FieldRead::Form;

/* The cast of a text fails for a fraction. Other casts to an integer round it. */
bool keeps_order(const FieldRead &read, std::string_view type)
{
	switch (read.field.type) {
	case PayloadFieldType::kInteger:
	case PayloadFieldType::kFloat:
		if (type.starts_with("int"))
			return read.form == Form::kText || read.type.starts_with("int") ||
				   (read.form == Form::kJson && read.field.type == PayloadFieldType::kInteger);
		return type == "float8" || (type == "numeric" && read.type != "float8");
	case PayloadFieldType::kDatetime:
		return type == "date" || type.starts_with("timestamp");
	case PayloadFieldType::kBool:
		return type == "bool";
	default:
		return read.field.type == PayloadFieldType::kUuid && type == "uuid";
	}
}

std::optional<FieldRead> field_read(const RowTree &tree, const ShardSchema &schema)
{
	if (tree.kind == Node::kCollate)
		return field_read(tree.arguments[0], schema);
	if (tree.kind != Node::kCast) {
		const auto field = indexed_field(path_of_arrows(tree), schema);
		return field ? std::optional(FieldRead{*field, tree.name.ends_with(">>") ? Form::kText : Form::kJson})
					 : std::nullopt;
	}
	const auto read = field_read(tree.arguments[0], schema);
	if (!read || !keeps_order(*read, tree.name))
		return std::nullopt;
	return FieldRead{read->field, Form::kCast, tree.name, read->form != Form::kCast};
}

/* How far SQL's reading of a datetime can be from its instant. A cast may drop the time or the offset, and the
 * session's zone adds an offset of its own. Unset for a zone such as +100, which can be days away. */
std::optional<int64_t> slack_seconds(const FieldRead &read, const model::RowQuery &query)
{
	constexpr int64_t kLeapSeconds = 2, kDays = int64_t{4} * 86400;
	constexpr std::string_view kUniversal[] = {"UTC", "GMT", "Etc/UTC", "Etc/GMT"};
	const std::string_view zone = query.time_zone.value_or("");
	if (zone.find_first_of("0123456789") != std::string_view::npos)
		return std::nullopt;
	return read.is_cast_once && read.type == "timestamptz" && rows::is_among(zone, kUniversal) ? kLeapSeconds : kDays;
}

/* ---- comparisons ---- */

/* ->> also gives the text of a number, a boolean, an array or an object, which a keyword index lacks. */
bool comes_only_from_string(std::string_view text)
{
	return text.find_first_not_of("-.0123456789") != text.npos && text != "true" && text != "false" &&
		   !text.starts_with('[') && !text.starts_with('{');
}

ImpliedFilter field_match(const std::string &path, model::Match match)
{
	model::FieldCondition field;
	field.key = path;
	field.match = std::move(match);
	return {std::move(field), {path}};
}

template <class Range> ImpliedFilter field_range(const std::string &path, Range range)
{
	model::FieldCondition field;
	field.key = path;
	field.range = std::move(range);
	return {std::move(field), {path}};
}

ImpliedFilter combined(std::vector<ImpliedFilter> parts, std::vector<model::Condition> model::Filter::*clause)
{
	if (parts.size() == 1)
		return std::move(parts.front());
	const auto filter = std::make_shared<model::Filter>();
	ImpliedFilter all{filter, {}, true, false};
	for (ImpliedFilter &part : parts) {
		((*filter).*clause).push_back(std::move(part.condition));
		all.fields.merge(part.fields);
		all.is_exact = all.is_exact && part.is_exact;
		all.needs_plain = all.needs_plain || part.needs_plain;
	}
	return all;
}

std::optional<ImpliedFilter> among_strings(const FieldRead &read, const RowValue &value)
{
	model::MatchAny any;
	for (const rows::Field &bytes : value.elements())
		if (bytes) {
			const std::optional<std::string> text = string_of_value(value.type, *bytes);
			if (!text || postgres::escape_text(*text) != *text)
				return std::nullopt;
			any.strings.push_back(*text);
		}
	const bool needs_plain = read.form == Form::kCast ||
							 (read.form == Form::kText && !std::ranges::all_of(any.strings, comes_only_from_string));
	ImpliedFilter implied =
		field_match(read.field.path, value.is_array ? model::Match(any) : model::MatchValue{any.strings.front()});
	implied.needs_plain = needs_plain;
	return implied;
}

std::optional<ImpliedFilter> among_integers(const FieldRead &read, const RowValue &value)
{
	model::MatchAny any;
	for (const rows::Field &bytes : value.elements())
		if (bytes) {
			const std::optional<model::NumberBound> number = number_of_value(value.type, *bytes);
			if (!number || !std::holds_alternative<int64_t>(*number))
				return std::nullopt;
			any.integers.push_back(std::get<int64_t>(*number));
		}
	return field_match(read.field.path, value.is_array ? model::Match(any) : model::MatchValue{any.integers.front()});
}

/* A float8 rounds large integers, and the index does not. */
bool is_rounded(const FieldRead &read, const model::NumberBound &bound)
{
	const auto magnitude = [](auto number) { return std::abs(static_cast<double>(number)); };
	return (read.type == "float8" || read.field.type == PayloadFieldType::kFloat) &&
		   !(std::visit(magnitude, bound) < 0x1p53);
}

std::optional<ImpliedFilter> number_comparison(const FieldRead &read, std::string_view op, const RowValue &value)
{
	if (op == "=" && read.field.type == PayloadFieldType::kInteger && read.type != "float8")
		return among_integers(read, value);
	const auto bound =
		value.is_array || read.form == Form::kText ? std::nullopt : number_of_value(value.type, *value.bytes);
	if (!bound || is_rounded(read, *bound))
		return std::nullopt;
	const auto bound_if = [&](bool is_given) { return is_given ? bound : std::nullopt; };
	return field_range(read.field.path, model::NumberRange{bound_if(op == ">"), bound_if(op == ">=" || op == "="),
														   bound_if(op == "<"), bound_if(op == "<=" || op == "=")});
}

std::optional<ImpliedFilter> time_comparison(const FieldRead &read, std::string_view op, const RowValue &value,
											 const model::RowQuery &query)
{
	const std::optional<Period> period = value.is_array ? std::nullopt : period_of_value(value.type, *value.bytes);
	const std::optional<int64_t> slack = slack_seconds(read, query);
	if (!period || !slack)
		return std::nullopt;
	model::DatetimeRange range;
	if (op.front() != '<')
		range.gte = rfc3339_of(period->first - *slack);
	if (op.front() != '>')
		range.lte = rfc3339_of(period->last + *slack);
	ImpliedFilter implied = field_range(read.field.path, range);
	implied.is_exact = false;
	return implied;
}

/* LIKE 'abc%' */
std::optional<ImpliedFilter> prefix_match(const FieldRead &read, const RowValue &value)
{
	const std::string pattern(*value.bytes);
	if (read.field.type != PayloadFieldType::kKeyword || value.type != "text" || value.is_array || pattern.size() < 2 ||
		pattern.back() != '%' || pattern.find_first_of("%_\\") != pattern.size() - 1 ||
		postgres::escape_text(pattern) != pattern)
		return std::nullopt;
	return field_match(read.field.path,
					   model::MatchText{model::MatchText::kPrefix, pattern.substr(0, pattern.size() - 1)});
}

std::optional<ImpliedFilter> typed_comparison(const FieldRead &read, std::string_view op, const RowValue &value,
											  const model::RowQuery &query)
{
	switch (read.field.type) {
	case PayloadFieldType::kInteger:
	case PayloadFieldType::kFloat:
		return number_comparison(read, op, value);
	case PayloadFieldType::kDatetime:
		return time_comparison(read, op, value, query);
	case PayloadFieldType::kBool:
		if (const auto truth = op == "=" && !value.is_array ? truth_of_value(value.type, *value.bytes) : std::nullopt)
			return field_match(read.field.path, model::MatchValue{*truth});
		return std::nullopt;
	case PayloadFieldType::kUuid:
		return op == "=" && read.form == Form::kCast ? among_strings(read, value) : std::nullopt;
	default:
		return op == "=" ? among_strings(read, value) : std::nullopt;
	}
}

std::optional<ImpliedFilter> implied_by_comparison(const RowTree &tree, const model::RowQuery &query,
												   const ShardSchema &schema)
{
	const size_t own = tree.arguments[0].value ? 1 : 0;
	const RowValue *value = tree.arguments[1 - own].value;
	const std::optional<FieldRead> read = field_read(tree.arguments[own], schema);
	if (!read || !value || !value->bytes || value->is_array != (tree.kind == Node::kAny))
		return std::nullopt;
	if (tree.name == "~~")
		return own == 0 ? prefix_match(*read, *value) : std::nullopt;
	std::string op(tree.name);
	if (op != "=" && (value->is_array || !rows::is_among(op, rows::kOrderings)))
		return std::nullopt;
	if (own == 1 && op != "=")
		op.front() = op.front() == '<' ? '>' : '<';
	std::optional<ImpliedFilter> implied = typed_comparison(*read, op, *value, query);
	if (!implied || read->form != Form::kJson || op.front() != '<')
		return implied;
	/* The null of JSON is less than all other values. */
	return combined({*std::move(implied), {model::IsNullCondition{read->field.path}, {}}}, &model::Filter::should);
}

/* ---- containment and JSON paths ---- */

/* False if the object asks for more than `parts` do. */
bool add_contained(simdjson::dom::object object, const std::string &prefix, const ShardSchema &schema,
				   std::vector<ImpliedFilter> *parts)
{
	bool is_exact = object.size() > 0;
	for (const auto [key, member] : object) {
		const std::string path = is_simple_key(key) ? prefix + std::string(key) : "";
		const auto field = indexed_field(path, schema);
		const auto has_type = [&](PayloadFieldType type) { return field && field->type == type; };
		const std::string text(member.is_string() ? member.get_string().value_unsafe() : "");
		if (member.is_object() && !path.empty())
			is_exact = add_contained(member.get_object().value_unsafe(), path + ".", schema, parts) && is_exact;
		else if (member.is_string() && has_type(PayloadFieldType::kKeyword) && postgres::escape_text(text) == text)
			parts->emplace_back(field_match(path, model::MatchValue{text})).needs_plain = false;
		else if (member.is_int64() && has_type(PayloadFieldType::kInteger))
			parts->push_back(field_match(path, model::MatchValue{member.get_int64().value_unsafe()}));
		else if (member.is_bool() && has_type(PayloadFieldType::kBool))
			parts->emplace_back(field_match(path, model::MatchValue{member.get_bool().value_unsafe()})).needs_plain =
				false;
		else
			is_exact = false;
	}
	return is_exact;
}

std::optional<ImpliedFilter> all_of_parts(std::vector<ImpliedFilter> parts, bool is_complete)
{
	if (parts.empty())
		return std::nullopt;
	ImpliedFilter all = combined(std::move(parts), &model::Filter::must);
	all.is_exact = all.is_exact && is_complete;
	return all;
}

std::optional<ImpliedFilter> implied_by_containment(const RowTree &tree, const ShardSchema &schema)
{
	const RowValue *value = tree.arguments[1].value;
	simdjson::dom::parser parser;
	simdjson::dom::object object;
	if (!tree.arguments[0].is_column("payload") || !value || value->type != "jsonb" || value->is_array ||
		value->bytes.value_or("").empty() ||
		parser.parse(simdjson::padded_string(value->bytes->substr(1))).get(object) != simdjson::SUCCESS)
		return std::nullopt;
	std::vector<ImpliedFilter> parts;
	const bool is_complete = add_contained(object, "", schema, &parts);
	return all_of_parts(std::move(parts), is_complete);
}

/* $."key" >= 5. A path of several keys could lead through an array, which makes no field irregular. */
std::optional<ImpliedFilter> implied_by_path_test(std::string_view test, const model::RowQuery &query,
												  const ShardSchema &schema)
{
	constexpr std::string_view kStart = "$.\"";
	const size_t key_end = test.find("\" "), op_end = test.find(' ', std::min(key_end, test.size()) + 2);
	if (!test.starts_with(kStart) || op_end == std::string_view::npos || key_end < kStart.size())
		return std::nullopt;
	const std::string_view key = test.substr(kStart.size(), key_end - kStart.size()),
						   op = test.substr(key_end + 2, op_end - key_end - 2);
	const auto field = indexed_field(std::string(is_simple_key(key) ? key : ""), schema);
	const std::string json = rows::kJsonbVersion + std::string(test.substr(op_end + 1));
	if (!field || (op != "==" && !rows::is_among(op, rows::kOrderings)))
		return std::nullopt;
	std::optional<ImpliedFilter> implied =
		typed_comparison({*field, Form::kJson}, op == "==" ? "=" : op, {"jsonb", false, json}, query);
	if (implied)
		implied->needs_plain = true;
	return implied;
}

/* Such tests joined by &&, as PostgreSQL prints them after the byte of the version. */
std::optional<ImpliedFilter> implied_by_json_path(const RowTree &tree, const model::RowQuery &query,
												  const ShardSchema &schema)
{
	constexpr std::string_view kStart = "\1(", kAnd = " && ";
	const RowValue *value = tree.arguments[1].value;
	std::string_view rest = value && value->type == "jsonpath" && !value->is_array ? value->bytes.value_or("") : "";
	if (!tree.arguments[0].is_column("payload") || !rest.starts_with(kStart) || !rest.ends_with(')'))
		return std::nullopt;
	std::vector<ImpliedFilter> parts;
	for (rest = rest.substr(kStart.size(), rest.size() - kStart.size() - 1); !rest.empty();) {
		const size_t end = std::min(rest.find(kAnd), rest.size());
		std::optional<ImpliedFilter> part = implied_by_path_test(rest.substr(0, end), query, schema);
		if (!part)
			return std::nullopt;
		parts.push_back(*std::move(part));
		rest.remove_prefix(std::min(end + kAnd.size(), rest.size()));
	}
	return all_of_parts(std::move(parts), true);
}

std::optional<ImpliedFilter> implied_by_truth(const RowTree &tree, bool truth, const ShardSchema &schema)
{
	const std::optional<FieldRead> read = field_read(tree, schema);
	return read && read->type == "bool" ? std::optional(field_match(read->field.path, model::MatchValue{truth}))
										: std::nullopt;
}

/* coalesce(x, false) is true where x is. */
bool is_truth_test(const RowTree &tree)
{
	const RowValue *last = tree.arguments.back().value;
	return tree.name == "coalesce" && tree.arguments.size() == 2 && last && last->type == "bool" && !last->is_array &&
		   last->bytes && truth_of_value(last->type, *last->bytes) == false;
}

} /* namespace */

std::optional<ImpliedFilter> implied_filter(const RowTree &tree, const model::RowQuery &query,
											const ShardSchema &schema)
{
	switch (tree.kind) {
	case Node::kAnd:
	case Node::kOr: {
		std::vector<ImpliedFilter> parts;
		for (const RowTree &argument : tree.arguments)
			if (std::optional<ImpliedFilter> part = implied_filter(argument, query, schema))
				parts.push_back(*std::move(part));
		const bool is_complete = parts.size() == tree.arguments.size();
		if (tree.kind == Node::kAnd)
			return all_of_parts(std::move(parts), is_complete);
		return is_complete ? std::optional(combined(std::move(parts), &model::Filter::should)) : std::nullopt;
	}
	case Node::kOperator:
	case Node::kAny:
		if (tree.arguments.size() != 2)
			return std::nullopt;
		if (tree.kind == Node::kOperator && tree.name == "@@")
			return implied_by_json_path(tree, query, schema);
		return tree.kind == Node::kOperator && tree.name == "@>" ? implied_by_containment(tree, schema)
																 : implied_by_comparison(tree, query, schema);
	case Node::kCast:
		return implied_by_truth(tree, true, schema);
	case Node::kNot:
		return implied_by_truth(tree.arguments[0], false, schema);
	case Node::kFunction:
		return is_truth_test(tree) ? implied_filter(tree.arguments[0], query, schema) : std::nullopt;
	default:
		return std::nullopt;
	}
}

std::optional<FieldOrder> field_order(const RowTree &tree, const model::RowQuery &query, const ShardSchema &schema)
{
	constexpr int64_t kMicroseconds = 1'000'000;
	const std::optional<FieldRead> read = field_read(tree, schema);
	const PayloadFieldType type = read ? read->field.type : PayloadFieldType::kKeyword;
	if (type == PayloadFieldType::kInteger || type == PayloadFieldType::kFloat) {
		const bool rounds = type == PayloadFieldType::kInteger && read->type == "float8";
		return read->form == Form::kText || rounds ? std::nullopt : std::optional(FieldOrder{read->field});
	}
	const std::optional<int64_t> slack =
		type == PayloadFieldType::kDatetime ? slack_seconds(*read, query) : std::nullopt;
	return slack ? std::optional(FieldOrder{read->field, *slack * kMicroseconds}) : std::nullopt;
}

bool add_read_fields(const RowTree &tree, const ShardSchema &schema, std::set<std::string> *fields)
{
	if (const auto field = indexed_field(path_of_arrows(tree), schema)) {
		fields->insert(field->path);
		return true;
	}
	return tree.kind != Node::kColumn && std::ranges::all_of(tree.arguments, [&](const RowTree &part) {
			   return add_read_fields(part, schema, fields);
		   });
}

std::string field_value_sql(const std::string &payload, std::string_view path)
{
	const size_t dot = path.find('.');
	const std::string member = fmt::format("({} OPERATOR(pg_catalog.->) {}::pg_catalog.text)", payload,
										   postgres::quote_literal(path.substr(0, dot)));
	return dot == std::string_view::npos ? member : field_value_sql(member, path.substr(dot + 1));
}

} /* namespace vecext::shard */
