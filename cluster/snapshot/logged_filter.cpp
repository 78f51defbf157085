/*
 * logged_filter.cpp: see logged_filter.h.
 */
#include "snapshot/logged_filter.h"

#include <algorithm>

namespace vecext::snapshot {

namespace {

/* Unicode's property White_Space. */
constexpr std::string_view kWhiteSpace[] = {" ",      "\t",     "\n",     "\v",     "\f",     "\r",     "\u0085",
											"\u00a0", "\u1680", "\u2000", "\u2001", "\u2002", "\u2003", "\u2004",
											"\u2005", "\u2006", "\u2007", "\u2008", "\u2009", "\u200a", "\u2028",
											"\u2029", "\u202f", "\u205f", "\u3000"};

std::vector<std::string> split_at_white_space(std::string_view text)
{
	std::vector<std::string> words(1);
	while (!text.empty()) {
		const auto *space = std::ranges::find_if(kWhiteSpace, [&](auto one) { return text.starts_with(one); });
		if (space == std::end(kWhiteSpace)) {
			words.back() += text.front();
			text.remove_prefix(1);
		} else {
			words.emplace_back();
			text.remove_prefix(space->size());
		}
	}
	std::erase(words, "");
	return words;
}

model::Condition with_substrings(model::FieldCondition field, const model::PayloadFieldSchema *index)
{
	using model::MatchText;
	auto *match = field.match ? std::get_if<MatchText>(&*field.match) : nullptr;
	if (!match || match->kind == MatchText::kPrefix || (index && index->type == model::PayloadFieldType::kText))
		return field;
	if (match->kind != MatchText::kTextAny) {
		match->kind = MatchText::kSubstring;
		return field;
	}
	const std::vector<std::string> words = split_at_white_space(match->text);
	auto any = std::make_shared<model::Filter>();
	field.match = model::MatchAny(); /* matches nothing, as a text without words does */
	any->should.emplace_back(field);
	for (const std::string &word : words) {
		field.match = MatchText{MatchText::kSubstring, word};
		any->should.emplace_back(field);
	}
	return any;
}

} /* namespace */

model::Filter with_logged_meaning(model::Filter filter, const shard::ShardSchema &schema, const std::string &above)
{
	const auto inner = [&](const model::Filter &part, const std::string &path) {
		return std::make_shared<const model::Filter>(with_logged_meaning(part, schema, path));
	};
	const auto translate = [&](std::vector<model::Condition> &conditions) {
		for (model::Condition &condition : conditions)
			if (const auto *field = std::get_if<model::FieldCondition>(&condition))
				condition = with_substrings(*field, schema.payload_index(above + field->key));
			else if (auto *nested = std::get_if<model::NestedCondition>(&condition))
				nested->filter = inner(*nested->filter, above + nested->key + "[].");
			else if (auto *part = std::get_if<std::shared_ptr<const model::Filter>>(&condition))
				*part = inner(**part, above);
	};
	translate(filter.must);
	translate(filter.should);
	translate(filter.must_not);
	if (filter.min_should)
		translate(filter.min_should->conditions);
	return filter;
}

} /* namespace vecext::snapshot */
