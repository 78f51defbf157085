/*
 * implied_filter.cpp: see implied_filter.h.
 */
#include "shard/sql/implied_filter.h"

#include "postgres/nul_escape.h"

namespace vecext::shard {

namespace {

bool is_plain_key(const model::RowValue *key)
{
	const auto is_plain = [](unsigned char letter) { return std::isalnum(letter) || letter == '_' || letter == '-'; };
	return key && key->type == "text" && !key->is_array && key->bytes && !key->bytes->empty() &&
		   std::ranges::all_of(*key->bytes, is_plain);
}

/* "a.b" for payload -> 'a' `last` 'b', or else "". */
std::string path_of_arrows(const model::RowTree &tree, std::string_view last)
{
	if (tree.kind != rows::Node::kOperator || tree.name != last || !is_plain_key(tree.arguments[1].value))
		return "";
	std::string key(*tree.arguments[1].value->bytes);
	if (tree.arguments[0].is_column("payload"))
		return key;
	const std::string outer = path_of_arrows(tree.arguments[0], "->");
	return outer.empty() ? "" : outer + "." + key;
}

/* ->> also gives the text of a number, a boolean, an array or an object, which a keyword index lacks. */
bool comes_only_from_string(std::string_view text)
{
	return text.find_first_not_of("-.0123456789") != text.npos && text != "true" && text != "false" &&
		   !text.starts_with('[') && !text.starts_with('{') && postgres::escape_text(text) == text;
}

} /* namespace */

std::optional<model::Filter> implied_filter(const model::RowTree &condition, const ShardSchema &schema)
{
	if ((condition.kind != rows::Node::kOperator && condition.kind != rows::Node::kAny) || condition.name != "=")
		return std::nullopt;
	const size_t own = condition.arguments[0].value ? 1 : 0;
	const model::RowValue *value = condition.arguments[1 - own].value;
	model::FieldCondition field;
	field.key = path_of_arrows(condition.arguments[own], "->>");
	const model::PayloadFieldSchema *index = field.key.empty() ? nullptr : schema.payload_index(field.key);
	if (!index || index->type != model::PayloadFieldType::kKeyword || index->nested || !value || value->type != "text")
		return std::nullopt;
	model::MatchAny any;
	for (const rows::Field &text : value->elements()) {
		if (!text || !comes_only_from_string(*text))
			return std::nullopt;
		any.strings.emplace_back(*text);
	}
	field.match = value->is_array ? model::Match(any) : model::MatchValue{any.strings.front()};
	model::Filter filter;
	filter.must.emplace_back(std::move(field));
	return filter;
}

} /* namespace vecext::shard */
