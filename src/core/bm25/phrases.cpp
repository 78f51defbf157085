/*
 * phrases.cpp: see vecext/phrases.h.
 */
#include "vecext/phrases.h"

#include <algorithm>
#include <bit>

#include "core/bm25/tokens.h"
#include "core/bm25/written_words.h"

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

/* A name reaches from blank to blank, as in ann@mail.example.org. */
void mark_names(std::span<WrittenWord> words, std::string_view text)
{
	const auto is_apart = [](const WrittenWord &left, const WrittenWord &right) {
		const char *end = left.source.data() + left.source.size();
		return end + 1 != right.source.data() || *end <= ' ';
	};
	for (auto first = words.begin(); first != words.end();) {
		const auto last = std::adjacent_find(first, words.end(), is_apart);
		const std::span<WrittenWord> run(first, last == words.end() ? last : last + 1);
		const bool is_name = std::ranges::any_of(run, [text](const WrittenWord &word) {
			return word.joint == "@" || std::string_view(text.data(), word.source.data()).ends_with('_');
		});
		for (WrittenWord &word : run)
			word.is_in_name = is_name;
		first += std::ssize(run);
	}
}

/* Each matched part of a phrase grows by one word or ends, and a new one may begin. */
template <class Fits> uint32_t advanced(uint32_t matched, Fits fits)
{
	matched = matched << 1 | 1;
	for (uint32_t places = matched; places != 0; places &= places - 1)
		if (const int place = std::countr_zero(places); !fits(place))
			matched &= ~(1U << place);
	return matched;
}

} /* namespace */

PhraseFinder::PhraseFinder(const filter::TextOptions &options, Arena arena) noexcept : options_(&options), arena_(arena)
{
	phrases_.init(arena, 0);
	texts_.init(arena, 0);
}

void PhraseFinder::add(const Condition &phrase, uint32_t name)
{
	if (phrase.kind == Condition::kText || phrase.kind == Condition::kUnstemmed ||
		phrase.kind == Condition::kAbbreviation)
		return add_text(phrase, name);
	if (phrase.kind == Condition::kStopPrefix) {
		const auto *word = new (arena_.allocate<WrittenWord>(1)) WrittenWord{
			.token = phrase.word, .whole = phrase.word, .source = {}, .signs = {}, .joint = {}, .is_dropped = true};
		texts_.push_back({name, {word, 1}, true, std::max(options_->max_length, 1U)});
		return;
	}
	phrases_.push_back({name, phrase.parts(), phrase_fallbacks(phrase.parts(), arena_)});
	most_words_ = std::max(most_words_, phrase.count);
}

void PhraseFinder::add_text(const Condition &text, uint32_t name)
{
	const auto [words, ends_with_prefix] = words_of_text(*options_, text.word, arena_);
	if (words.empty())
		return;
	if (ends_with_prefix)
		words.back().whole = copy_to(arena_, as_prefix(words.back().whole));
	texts_.push_back({name, words, ends_with_prefix});
	texts_.back().takes_twins = has_accented_twins(*options_);
	needs_whole_words_ = needs_whole_words_ || texts_.back().takes_twins;
	most_words_ = std::max(most_words_, static_cast<uint32_t>(words.size()));
	mark_names(words, text.word);
	for (WrittenWord &word : words) {
		word.is_in_name = word.is_in_name || text.kind == Condition::kUnstemmed;
		word.needs_capitals = text.kind == Condition::kAbbreviation && word.is_dropped && is_in_capitals(word.source);
		needs_whole_words_ = needs_whole_words_ || ends_with_prefix || (word.is_in_name && !word.is_dropped);
	}
}

bool PhraseFinder::needs_only_last(const Condition &condition) const
{
	if (condition.kind != Condition::kAll || condition.count < 2)
		return false;
	const Condition &text = condition.parts().back();
	const std::span<const Condition> others = condition.parts().first(condition.count - 1);
	const bool is_phrase = others.size() == 1 && others[0].kind == Condition::kPhrase,
			   has_twins = has_accented_twins(*options_);
	const bool are_tokens = std::ranges::count(others, Condition::kToken, &Condition::kind) == std::ssize(others);
	if (text.kind != Condition::kText || !(is_phrase || (has_twins && are_tokens)) || text.word.ends_with('*'))
		return false;
	std::span<const Condition> tokens = is_phrase ? others[0].parts() : others;
	uint32_t words = 0;
	bool agrees = true;
	for_each_written_word(*options_, text.word, false, [&](const WrittenWord &word) {
		agrees = ++words <= kMostTextWords &&
				 (word.is_dropped ? !(has_twins && is_phrase) : !tokens.empty() && tokens[0].word == word.token);
		tokens = tokens.subspan(agrees && !word.is_dropped ? 1 : 0);
		return agrees;
	});
	return agrees && tokens.empty();
}

/* The words of plain ASCII come several times as fast without stopwords and stems. A phrase could go on after a long
 * step. */
bool PhraseFinder::may_find_in(std::string_view step) const
{
	constexpr size_t kLongestStep = 100'000;
	filter::TextOptions plain = *options_;
	plain.stemmer = nullptr;
	plain.n_stopwords = 0;
	if (!phrases_.empty() || options_->n_stopwords == 0 || options_->max_length != UINT32_MAX ||
		step.size() > kLongestStep || !has_ascii_words(plain, step))
		return true;
	return std::ranges::any_of(texts_, [step](const Words &text) {
		const auto lacks_joint = [step](const WrittenWord &word) { return step.find(word.joint) == step.npos; };
		if (text.matched == 0 && std::ranges::any_of(text.words, lacks_joint))
			return false;
		uint32_t matched = 0;
		auto goes_on = [&](std::string_view word) {
			matched = advanced(matched, [&](size_t place) { return text.may_fit(place, word); });
			return matched >> (text.words.size() - 1) == 0;
		};
		return text.matched != 0 || !for_each_ascii_word(step, goes_on);
	});
}

void PhraseFinder::restart() noexcept
{
	for (Tokens &phrase : phrases_)
		phrase.matched = 0;
	for (Words &text : texts_)
		text.matched = 0;
}

bool PhraseFinder::Words::advance(const WrittenWord &word) noexcept
{
	matched = advanced(matched, [&](size_t place) { return fits(place, word); });
	if (matched >> (words.size() - 1) == 0)
		return false;
	matched = 0;
	return true;
}

bool PhraseFinder::Words::fits(size_t place, const WrittenWord &word) const noexcept
{
	const WrittenWord &wanted = words[place];
	const bool is_last = place + 1 == words.size();
	if (longest_stopword > 0)
		return word.is_dropped && word.token.size() <= longest_stopword && word.token.starts_with(wanted.token);
	if ((wanted.has_minus && !word.has_minus) ||
		(!wanted.joint.empty() && !word.joint.empty() && word.joint != wanted.joint))
		return false;
	if (is_last && ends_with_prefix)
		return (!wanted.is_dropped && word.token == wanted.token) || word.whole.starts_with(wanted.whole);
	if ((!wanted.signs.empty() && word.signs != wanted.signs) ||
		(wanted.is_in_name && !wanted.is_dropped && word.whole != wanted.whole))
		return false;
	if (wanted.needs_capitals)
		return word.is_dropped && word.token == wanted.token && is_in_capitals(word.source);
	if (takes_twins && wanted.is_dropped && !word.is_dropped)
		return word.whole == wanted.token && !is_plain_ascii(word.source);
	return word.is_dropped == wanted.is_dropped &&
		   (word.token == wanted.token || (word.is_dropped && place > 0 && !is_last && !wanted.is_in_name &&
										   is_article(wanted.token) && is_article(word.token)));
}

bool PhraseFinder::Words::may_fit(size_t place, std::string_view word) const noexcept
{
	const WrittenWord &wanted = words[place];
	if (!wanted.is_dropped) /* no stemmer changes the first letter of such a word */
		return word.front() == wanted.token.front();
	if (place + 1 == words.size() && ends_with_prefix)
		return word.starts_with(wanted.whole);
	return word == wanted.token || (is_article(wanted.token) && is_article(word));
}

} /* namespace vecext::bm25 */
