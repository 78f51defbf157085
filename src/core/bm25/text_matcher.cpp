/*
 * text_matcher.cpp: tests texts against the condition of a query. See vecext/textquery.h.
 */
#include <algorithm>

#include "core/bm25/tokens.h"
#include "core/bm25/written_words.h"
#include "vecext/textquery.h"

namespace vecext::bm25 {

namespace {

/* Every tokenizer cuts at a blank. */
constexpr std::string_view kNoToken = " ";

bool is_phrase(const Condition &condition)
{
	return condition.kind == Condition::kPhrase || condition.is_as_written();
}

bool excludes_a_phrase(const Condition &condition, bool is_excluded)
{
	if (is_phrase(condition))
		return is_excluded;
	return std::ranges::any_of(condition.parts(), [&](const Condition &part) {
		return excludes_a_phrase(part, is_excluded != (condition.kind == Condition::kNot));
	});
}

Condition without_excluded_phrases(Condition condition, bool is_excluded, Arena arena)
{
	if (is_phrase(condition))
		return is_excluded ? token_condition(kNoToken) : condition;
	auto *parts = arena.allocate<Condition>(condition.count);
	std::ranges::transform(condition.parts(), parts, [&](const Condition &part) {
		return without_excluded_phrases(part, is_excluded != (condition.kind == Condition::kNot), arena);
	});
	condition.first = parts;
	return condition;
}

constexpr auto kWordOfLeaf = [](const auto &leaf) { return leaf.condition->word; };

} /* namespace */

Condition condition_of(const TextQuery &query, Arena arena)
{
	if (query.match != nullptr)
		return *query.match;
	auto *tokens = arena.allocate<Condition>(query.terms.size());
	std::ranges::transform(query.terms, tokens, token_condition, &WeightedToken::token);
	return {.kind = Condition::kAny, .first = tokens, .count = static_cast<uint32_t>(query.terms.size())};
}

const Condition *for_joined_strings(const Condition &condition, Arena arena)
{
	return excludes_a_phrase(condition, false) ? kept_in(arena, without_excluded_phrases(condition, false, arena))
											   : nullptr;
}

TextMatcher::TextMatcher(const TextQuery &query, const filter::TextOptions &options, Arena arena)
	: options_(&options), phrases_(options, arena), is_plain_(query.match == nullptr)
{
	nodes_.init(arena, 0);
	tokens_.init(arena, 0);
	prefixes_.init(arena, 0);
	substrings_.init(arena, 0);
	compile(*kept_in(arena, condition_of(query, arena)), true);
	std::ranges::sort(tokens_, is_shorter_or_less, kWordOfLeaf);
}

void TextMatcher::compile(const Condition &condition, bool is_enough)
{
	const uint32_t node = nodes_.size();
	nodes_.push_back({condition.kind, is_enough, 0, 0});
	if (condition.is_of_bytes())
		substrings_.push_back({&condition, node});
	else if (is_phrase(condition))
		phrases_.add(condition, node);
	else if (condition.kind == Condition::kToken || condition.kind == Condition::kPrefix)
		(condition.kind == Condition::kToken ? tokens_ : prefixes_).push_back({&condition, node});
	else if (phrases_.needs_only_last(condition))
		compile(condition.parts().back(), is_enough);
	else
		for (const Condition &part : condition.parts())
			compile(part, is_enough && condition.kind == Condition::kAny);
	nodes_[node].end = nodes_.size();
}

void TextMatcher::begin_text() noexcept
{
	text_++;
	found_words_ = found_phrases_ = 0;
	is_indexed_ = is_found_ = false;
	begin_field();
}

void TextMatcher::begin_field() noexcept
{
	phrases_.restart();
}

void TextMatcher::add(std::string_view step)
{
	const auto needs_words = [this] {
		return !is_indexed_ || (!is_found_ && found_words_ < tokens_.size() + prefixes_.size());
	};
	for (const Leaf &substring : substrings_)
		if (find_bytes(*substring.condition, step) != step.npos)
			note(substring.node);
	if (!is_found_ && found_phrases_ < phrases_.size() && phrases_.may_find_in(step))
		add_to_phrases(step);
	if (needs_words())
		for_each_token(*options_, step, filter::TextSide::kDocument, [&](std::string_view token) {
			add_word(token);
			return needs_words();
		});
	if (!is_indexed_ && !is_plain_ && indexes_all_words(*options_))
		for_each_written_word(*options_, step, false, [this](const WrittenWord &) {
			is_indexed_ = true;
			return false;
		});
}

void TextMatcher::add_to_phrases(std::string_view step)
{
	const auto found = [this](uint32_t node, uint32_t) { note(node); };
	const auto needs_more = [this] { return !is_found_ && found_phrases_ < phrases_.size(); };
	if (phrases_.needs_words())
		for_each_written_word(*options_, step, phrases_.needs_whole_words(), [&](const WrittenWord &word) {
			is_indexed_ = is_indexed_ || !word.is_dropped;
			phrases_.advance(word, found);
			return needs_more();
		});
	else
		for_each_token(*options_, step, filter::TextSide::kPhrase, [&](std::string_view token) {
			is_indexed_ = true;
			phrases_.advance(token, found);
			return needs_more();
		});
}

void TextMatcher::add_word(std::string_view token) noexcept
{
	is_indexed_ = true;
	const Leaf *leaf = std::ranges::lower_bound(tokens_, token, is_shorter_or_less, kWordOfLeaf);
	for (; leaf != tokens_.end() && leaf->condition->word == token && nodes_[leaf->node].text != text_; leaf++)
		note(leaf->node);
	for (const Leaf &prefix : prefixes_)
		if (token.starts_with(prefix.condition->word))
			note(prefix.node);
}

void TextMatcher::note(uint32_t node) noexcept
{
	if (nodes_[node].text != text_ && !Condition{nodes_[node].kind}.is_of_bytes())
		(nodes_[node].kind >= Condition::kPhrase ? found_phrases_ : found_words_)++;
	nodes_[node].text = text_;
	is_found_ = is_found_ || nodes_[node].is_enough;
}

bool TextMatcher::matches() const noexcept
{
	return is_indexed_ && (is_found_ || (!is_plain_ && holds(0)));
}

bool TextMatcher::holds(uint32_t node) const noexcept
{
	const Condition::Kind kind = nodes_[node].kind;
	if (kind == Condition::kNot)
		return !holds(node + 1);
	if (kind != Condition::kAll && kind != Condition::kAny)
		return nodes_[node].text == text_;
	for (uint32_t part = node + 1; part < nodes_[node].end; part = nodes_[part].end)
		if (holds(part) == (kind == Condition::kAny))
			return kind == Condition::kAny;
	return kind == Condition::kAll;
}

} /* namespace vecext::bm25 */
