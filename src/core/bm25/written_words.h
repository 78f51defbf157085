/*
 * written_words.h: the words of a text with what their tokens lose: stopwords and signs.
 */
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "vecext/phrases.h"

namespace vecext::bm25 {

/* The "++", "+" or "#" at the front of what follows a word. In "a+b" and "page#top", they only join words. */
std::string_view signs_in(std::string_view after) noexcept;

/* The bytes of a minus sign at the end of what precedes a number, or 0. In "x-1" and "--1" there is none. */
size_t minus_in(std::string_view before) noexcept;

inline bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

/* Whether a word's joint belongs to a number or a name, as in 5.1 and size_max. */
bool has_telling_joint(const filter::TextOptions &options, const WrittenWord &word) noexcept;

inline constexpr std::string_view kArticles[] = {"a", "an", "the"};

inline bool is_article(std::string_view word)
{
	return std::ranges::count(kArticles, word) > 0;
}

/* Whether it has two or more capital letters and no small one. */
bool is_in_capitals(std::string_view word) noexcept;

/* The next place of a kSubstring or a kSign, or npos. A sign is not found where it is doubled, as + is in C++. */
size_t find_bytes(const postings::Condition &sought, std::string_view text, size_t from = 0) noexcept;

/* What an index stores of a word that is no token. Words beyond the greatest length are meant to take no space, so they
 * share one spelling. */
std::string spelling_of_dropped(const filter::TextOptions &options, std::string_view word);

/* Lower case gives a sigma its final form, although the word goes on. */
std::string as_prefix(std::string_view word);

/* Calls add(word) while it returns true. The word is valid during the call. May throw std::bad_alloc. */
template <class Add>
void for_each_written_word(const filter::TextOptions &options, std::string_view text, bool with_whole, Add add)
{
	WrittenWord word;
	std::string_view unstemmed;
	size_t last_end = std::string_view::npos;
	auto stops = [&](std::string_view token) {
		const size_t begin = word.source.data() - text.data(), end = begin + word.source.size();
		word.joint = last_end < begin ? text.substr(last_end, begin - last_end) : "";
		last_end = end;
		word.token = token;
		word.whole = unstemmed.empty() ? token : unstemmed;
		word.signs = end < text.size() && (text[end] == '+' || text[end] == '#') ? signs_in(text.substr(end)) : "";
		word.has_minus = is_digit(token.front()) && minus_in(text.substr(0, begin)) > 0;
		return !add(word);
	};
	const auto visit = [](void *context, std::string_view token) {
		return (*static_cast<decltype(stops) *>(context))(token);
	};
	filter::visit_tokens(options, text, filter::TextSide::kPhrase,
						 {visit, &stops, &word.source, with_whole ? &unstemmed : nullptr, &word.is_dropped});
}

/* The first words, in the arena and the text. Only telling joints are kept. */
std::span<WrittenWord> written_words(const filter::TextOptions &options, std::string_view text, uint32_t most,
									 Arena arena);

struct TextWords {
	std::span<WrittenWord> words;
	bool ends_with_prefix;
};

/* Those that a condition of the kind kText asks for. */
TextWords words_of_text(const filter::TextOptions &options, std::string_view text, Arena arena);

} /* namespace vecext::bm25 */
