/*
 * web_variants.cpp: the tokens that a prefix or a mistyped word stands for. See vecext/websearch.h.
 */
#include <algorithm>
#include <cmath>

#include "core/bm25/tokens.h"
#include "core/embed/words.h"
#include "vecext/websearch.h"

namespace vecext::bm25 {

namespace {

constexpr size_t kMostVariants = 32;
constexpr double kVariantWeight = 0.5;

std::u32string_view decode_word(std::string_view word, char32_t (&characters)[postings::kWholeWordBytes])
{
	size_t count = 0;
	while (!word.empty())
		characters[count++] = take_character(word);
	return {characters, count};
}

bool is_within_edits(std::u32string_view a, std::u32string_view b, size_t edits)
{
	if (a.size() > b.size() + edits || b.size() > a.size() + edits)
		return false;
	const size_t common = std::ranges::mismatch(a, b).in1 - a.begin();
	a.remove_prefix(common);
	b.remove_prefix(common);
	if (a.empty() || b.empty() || edits == 0)
		return a.empty() || b.empty();
	const bool is_swap = a.size() > 1 && b.size() > 1 && a[0] == b[1] && a[1] == b[0];
	const auto skips = [&](size_t of_a, size_t of_b) {
		return is_within_edits(a.substr(of_a), b.substr(of_b), edits - 1);
	};
	return skips(1, 1) || skips(1, 0) || skips(0, 1) || (is_swap && skips(2, 2));
}

void keep_distinct_terms(ArenaVector<WeightedToken> &terms)
{
	std::ranges::sort(terms, is_shorter_or_less, &WeightedToken::token);
	terms.resize(static_cast<uint32_t>(std::ranges::unique(terms, {}, &WeightedToken::token).begin() - terms.begin()));
}

WeightedToken *term_of(std::span<WeightedToken> terms, std::string_view token)
{
	const auto found = std::ranges::lower_bound(terms, token, is_shorter_or_less, &WeightedToken::token);
	return found != terms.end() && found->token == token ? &*found : nullptr;
}

/* False unless the condition asks for any of some tokens. */
bool list_alternatives(const Condition &condition, ArenaVector<WeightedToken> &tokens)
{
	if (condition.kind == Condition::kToken)
		tokens.push_back({condition.word, 1});
	const auto list = [&](const Condition &part) { return list_alternatives(part, tokens); };
	return condition.kind == Condition::kToken ||
		   (condition.kind == Condition::kAny && std::ranges::all_of(condition.parts(), list));
}

using WordEntry = postings::WordSet::Entry;

/* Where a stemmer strips the beginnings of words, a prefix can stand for most of the vocabulary. */
constexpr size_t kMostStems = 1000;

std::span<WordEntry> most_frequent(const postings::WordSet &words, std::span<WordEntry> among, size_t count)
{
	const std::span<WordEntry> best = among.first(std::min(among.size(), count));
	std::ranges::partial_sort(among, best.end(), [&](const WordEntry &a, const WordEntry &b) {
		return a.count != b.count ? a.count > b.count : words.spelling(a) < words.spelling(b);
	});
	return best;
}

} /* namespace */

/* A number that differs in one digit is another number. */
bool is_typo_of(std::string_view typed, std::string_view token) noexcept
{
	constexpr size_t kCharactersPerTypo = 4, kMostTypos = 2;
	if (std::max(typed.size(), token.size()) > postings::kWholeWordBytes ||
		std::ranges::any_of(typed, [](char c) { return c >= '0' && c <= '9'; }))
		return false;
	char32_t first[postings::kWholeWordBytes], second[postings::kWholeWordBytes];
	const std::u32string_view characters = decode_word(typed, first);
	const size_t edits = std::min(characters.size() / kCharactersPerTypo, kMostTypos);
	return edits > 0 && is_within_edits(characters, decode_word(token, second), edits);
}

/* People seldom mistype the first character, and trusting it spares most of the vocabulary. */
postings::WordFilter OpenWord::filter() const
{
	if (kind != kToken)
		return {typed, [](const void *, std::string_view) { return true; }, this, inflections};
	std::string_view rest = typed;
	take_character(rest);
	const auto accept = [](const void *word, std::string_view token) {
		return is_typo_of(static_cast<const OpenWord *>(word)->typed, token);
	};
	return {typed.substr(0, typed.size() - rest.size()), accept, this};
}

void WebQuery::choose(OpenWord &word, postings::WordSet &found)
{
	if (!word.inflections.empty())
		add_stems(word, found);
	if (word.kind == OpenWord::kExcludedPrefix)
		return;
	Conditions variants = new_list();
	variants.push_back(token_condition(word.typed));
	for (const WordEntry &entry : most_frequent(found, found.entries(), kMostVariants))
		if (found.spelling(entry) != word.typed)
			variants.push_back(token_condition(copy_to(arena_, found.spelling(entry))));
	word.variants = {variants.begin(), variants.size()};
	if (word.kind == OpenWord::kToken)
		*word.alternatives = {.kind = Condition::kAny, .first = variants.begin(), .count = variants.size()};
}

/* "hunti" is on the way to "hunting", but has already passed the stem. */
void WebQuery::add_stems(const OpenWord &word, postings::WordSet &found)
{
	Conditions any = new_list();
	for (const Condition &known : word.alternatives->parts())
		any.push_back(known);
	const auto others = std::ranges::partition(found.entries(), [&](const WordEntry &entry) {
		const std::string_view stem = found.spelling(entry);
		return stem.starts_with(word.typed) || stem == word.alternatives->parts().back().word;
	});
	for (const WordEntry &entry : most_frequent(found, others, kMostStems))
		any.push_back(token_condition(copy_to(arena_, found.spelling(entry))));
	*word.alternatives = {.kind = Condition::kAny, .first = any.begin(), .count = any.size()};
}

void WebQuery::finish(TextQuery *query)
{
	keep_distinct_terms(typed_);
	ArenaVector<WeightedToken> terms, alternatives;
	terms.init(arena_, typed_.size());
	alternatives.init(arena_, 0);
	for (const WeightedToken &term : typed_)
		terms.push_back(term);
	for (const OpenWord &word : open_)
		for (const Condition &variant : word.variants)
			if (terms.size() < kMaxQueryTerms)
				terms.push_back({variant.word, 1});
	keep_distinct_terms(terms);
	const bool is_list = match_ != nullptr && list_alternatives(*match_, alternatives);
	keep_distinct_terms(alternatives);
	const bool is_plain =
		is_list && std::ranges::equal(terms, alternatives, {}, &WeightedToken::token, &WeightedToken::token);
	query->terms = {terms.begin(), terms.size()};
	query->match = is_plain ? nullptr : match_;
}

/* A rare variant must not outrank the word itself, so all take the weight of the most frequent one. */
void WebQuery::weigh(TextQuery *query) const
{
	auto *weights = arena_.allocate<double>(open_.size());
	for (uint32_t i = 0; i < open_.size(); i++) {
		weights[i] = HUGE_VAL;
		for (const Condition &variant : open_[i].variants)
			if (const WeightedToken *term = term_of(query->terms, variant.word))
				weights[i] = std::min(weights[i], kVariantWeight * term->idf);
	}
	for (uint32_t i = 0; i < open_.size(); i++)
		for (const Condition &variant : open_[i].variants) {
			WeightedToken *term = term_of(query->terms, variant.word);
			if (term != nullptr &&
				!std::ranges::binary_search(typed_, variant.word, is_shorter_or_less, &WeightedToken::token))
				term->idf = std::min(term->idf, weights[i]);
		}
}

} /* namespace vecext::bm25 */
