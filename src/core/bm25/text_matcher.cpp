/*
 * text_matcher.cpp: tests texts against the condition of a query. See vecext/textquery.h.
 */
#include <algorithm>

#include "core/bm25/tokens.h"
#include "vecext/textquery.h"

namespace vecext::bm25 {

namespace {

/* For each length of a matched part, the longest shorter one to go on with. */
const uint32_t *phrase_fallbacks(std::span<const Condition> tokens, Arena arena)
{
	auto *fallback = arena.allocate<uint32_t>(tokens.size() + 1);
	fallback[0] = fallback[1] = 0;
	for (uint32_t i = 1, matched = 0; i < tokens.size(); i++) {
		while (matched > 0 && tokens[i].word != tokens[matched].word)
			matched = fallback[matched];
		matched += tokens[i].word == tokens[matched].word ? 1 : 0;
		fallback[i + 1] = matched;
	}
	return fallback;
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

TextMatcher::TextMatcher(const TextQuery &query, const filter::TextOptions &options, Arena arena)
	: options_(&options), is_plain_(query.match == nullptr)
{
	nodes_.init(arena, 0);
	for (ArenaVector<Leaf> *leaves : {&tokens_, &prefixes_, &phrases_})
		leaves->init(arena, 0);
	compile(*kept_in(arena, condition_of(query, arena)), true, arena);
	std::ranges::sort(tokens_, is_shorter_or_less, kWordOfLeaf);
}

void TextMatcher::compile(const Condition &condition, bool is_enough, Arena arena)
{
	const uint32_t node = nodes_.size();
	nodes_.push_back({condition.kind, is_enough, 0, 0});
	if (condition.kind == Condition::kPhrase)
		phrases_.push_back({&condition, node, phrase_fallbacks(condition.parts(), arena), 0});
	else if (condition.kind == Condition::kToken || condition.kind == Condition::kPrefix)
		(condition.kind == Condition::kToken ? tokens_ : prefixes_).push_back({&condition, node, nullptr, 0});
	else
		for (const Condition &part : condition.parts())
			compile(part, is_enough && condition.kind == Condition::kAny, arena);
	nodes_[node].end = nodes_.size();
}

void TextMatcher::begin_text() noexcept
{
	text_++;
	found_words_ = found_phrases_ = 0;
	has_token_ = is_found_ = false;
	begin_field();
}

void TextMatcher::begin_field() noexcept
{
	for (Leaf &phrase : phrases_)
		phrase.matched = 0;
}

void TextMatcher::add(std::string_view step)
{
	const auto needs_phrases = [this] { return !is_found_ && found_phrases_ < phrases_.size(); };
	const auto needs_words = [this] {
		return !is_found_ && (!has_token_ || found_words_ < tokens_.size() + prefixes_.size());
	};
	if (needs_phrases())
		for_each_token(*options_, step, filter::TextSide::kPhrase, [&](std::string_view token) {
			advance_phrases(token);
			return needs_phrases();
		});
	if (needs_words())
		for_each_token(*options_, step, filter::TextSide::kDocument, [&](std::string_view token) {
			add_word(token);
			return needs_words();
		});
}

void TextMatcher::add_word(std::string_view token) noexcept
{
	has_token_ = true;
	const Leaf *leaf = std::ranges::lower_bound(tokens_, token, is_shorter_or_less, kWordOfLeaf);
	for (; leaf != tokens_.end() && leaf->condition->word == token && nodes_[leaf->node].text != text_; leaf++)
		note(*leaf);
	for (const Leaf &prefix : prefixes_)
		if (token.starts_with(prefix.condition->word))
			note(prefix);
}

void TextMatcher::advance_phrases(std::string_view token) noexcept
{
	has_token_ = true;
	for (Leaf &phrase : phrases_) {
		const std::span<const Condition> tokens = phrase.condition->parts();
		while (phrase.matched > 0 && tokens[phrase.matched].word != token)
			phrase.matched = phrase.fallback[phrase.matched];
		if (tokens[phrase.matched].word == token && ++phrase.matched == tokens.size()) {
			note(phrase);
			phrase.matched = 0;
		}
	}
}

void TextMatcher::note(const Leaf &leaf) noexcept
{
	if (nodes_[leaf.node].text != text_)
		(leaf.condition->kind == Condition::kPhrase ? found_phrases_ : found_words_)++;
	nodes_[leaf.node].text = text_;
	is_found_ = is_found_ || nodes_[leaf.node].is_enough;
}

bool TextMatcher::matches() const noexcept
{
	return is_found_ || (has_token_ && !is_plain_ && holds(0));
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
