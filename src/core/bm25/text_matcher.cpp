/*
 * text_matcher.cpp: tests texts against the condition of a query. See vecext/textquery.h.
 */
#include <algorithm>

#include "core/bm25/tokens.h"
#include "core/bm25/written_words.h"
#include "vecext/textquery.h"

namespace vecext::bm25 {

namespace {

bool requires_a_token(const Condition &condition)
{
	if (condition.kind == Condition::kAll)
		return std::ranges::any_of(condition.parts(), requires_a_token);
	if (condition.kind == Condition::kAny)
		return std::ranges::all_of(condition.parts(), requires_a_token);
	return condition.kind != Condition::kNot && condition.kind != Condition::kText;
}

/* Whether a kText can help to meet the condition, with no token required beside it. */
bool has_lone_text(const Condition &condition)
{
	return condition.kind == Condition::kText || (condition.kind != Condition::kNot && !requires_a_token(condition) &&
												  std::ranges::any_of(condition.parts(), has_lone_text));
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

bool needs_tokens(const Condition &condition) noexcept
{
	return !has_lone_text(condition);
}

TextMatcher::TextMatcher(const TextQuery &query, const filter::TextOptions &options, Arena arena)
	: options_(&options), phrases_(options, arena), is_plain_(query.match == nullptr)
{
	nodes_.init(arena, 0);
	tokens_.init(arena, 0);
	prefixes_.init(arena, 0);
	const Condition *condition = kept_in(arena, condition_of(query, arena));
	needs_token_ = needs_tokens(*condition);
	compile(*condition, true);
	std::ranges::sort(tokens_, is_shorter_or_less, kWordOfLeaf);
}

void TextMatcher::compile(const Condition &condition, bool is_enough)
{
	const uint32_t node = nodes_.size();
	nodes_.push_back({condition.kind, is_enough, 0, 0});
	if (condition.kind == Condition::kPhrase || condition.kind == Condition::kText)
		phrases_.add(condition, node);
	else if (condition.kind == Condition::kToken || condition.kind == Condition::kPrefix)
		(condition.kind == Condition::kToken ? tokens_ : prefixes_).push_back({&condition, node});
	else if (condition.kind == Condition::kAll && condition.count == 2 &&
			 phrases_.implies(condition.first[1], condition.first[0]))
		compile(condition.first[1], is_enough);
	else
		for (const Condition &part : condition.parts())
			compile(part, is_enough && condition.kind == Condition::kAny);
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
	phrases_.restart();
}

void TextMatcher::add(std::string_view step)
{
	const auto needs_words = [this] {
		return !is_found_ && (!has_token_ || found_words_ < tokens_.size() + prefixes_.size());
	};
	if (!is_found_ && found_phrases_ < phrases_.size() && phrases_.may_find_in(step))
		add_to_phrases(step);
	if (needs_words())
		for_each_token(*options_, step, filter::TextSide::kDocument, [&](std::string_view token) {
			add_word(token);
			return needs_words();
		});
}

void TextMatcher::add_to_phrases(std::string_view step)
{
	const auto found = [this](uint32_t node, uint32_t) { note(node); };
	const auto needs_more = [this] { return !is_found_ && found_phrases_ < phrases_.size(); };
	if (phrases_.needs_words())
		for_each_written_word(*options_, step, phrases_.needs_whole_words(), [&](const WrittenWord &word) {
			has_token_ = has_token_ || !word.is_dropped;
			phrases_.advance(word, found);
			return needs_more();
		});
	else
		for_each_token(*options_, step, filter::TextSide::kPhrase, [&](std::string_view token) {
			has_token_ = true;
			phrases_.advance(token, found);
			return needs_more();
		});
}

void TextMatcher::add_word(std::string_view token) noexcept
{
	has_token_ = true;
	const Leaf *leaf = std::ranges::lower_bound(tokens_, token, is_shorter_or_less, kWordOfLeaf);
	for (; leaf != tokens_.end() && leaf->condition->word == token && nodes_[leaf->node].text != text_; leaf++)
		note(leaf->node);
	for (const Leaf &prefix : prefixes_)
		if (token.starts_with(prefix.condition->word))
			note(prefix.node);
}

void TextMatcher::note(uint32_t node) noexcept
{
	if (nodes_[node].text != text_)
		(nodes_[node].kind >= Condition::kPhrase ? found_phrases_ : found_words_)++;
	nodes_[node].text = text_;
	is_found_ = is_found_ || nodes_[node].is_enough;
}

bool TextMatcher::matches() const noexcept
{
	return is_found_ || ((has_token_ || (!needs_token_ && found_phrases_ > 0)) && !is_plain_ && holds(0));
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
