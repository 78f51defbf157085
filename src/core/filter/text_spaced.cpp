/*
 * text_spaced.cpp: see text_spaced.h. These rules decide the keys of indexes, so a change needs a new version.
 */
#include "core/filter/text_spaced.h"

#include <algorithm>
#include <string>

#include "core/embed/words.h"
#include "core/filter/letters.h"

namespace vecext::filter {

namespace {

constexpr std::string_view kApostrophes[] = {"'", "’"};

bool begins_with_letter(std::string_view text)
{
	const char32_t first = text.empty() ? U' ' : take_character(text);
	return is_of_spaced_word(first) && !is_numeric(first);
}

bool is_raised_digit(char32_t c)
{
	return c == U'¹' || c == U'²' || c == U'³' || c == U'⁰' || (c >= U'⁴' && c <= U'⁹');
}

/* A word and its surroundings in the text. */
struct SpacedWord {
	std::string_view before, word, after;

	std::string_view with_signs() const
	{
		if (word.size() == 1 && begins_with_letter(word))
			for (const std::string_view signs : {"++", "#"})
				if (after.starts_with(signs) && !begins_with_letter(after.substr(signs.size())))
					return {word.data(), 1 + signs.size()};
		return word;
	}

	/* "'ll" for the second half of "we'll", "won't" for the first half of that, and otherwise nothing. */
	std::string contraction() const
	{
		if (const size_t bytes = final_apostrophe(before); bytes > 0 && before.size() > bytes) {
			const auto last = static_cast<uint8_t>(before[before.size() - bytes - 1]);
			if (last >= 0x80 || is_alphanumeric(last))
				return std::string("'").append(word);
		}
		for (const std::string_view apostrophe : kApostrophes)
			if (after.size() > apostrophe.size() && after.starts_with(apostrophe) &&
				(after[apostrophe.size()] | 0x20) == 't' && !begins_with_letter(after.substr(apostrophe.size() + 1)))
				return std::string(word).append("'t");
		return {};
	}
};

bool visit_spaced_word(const TextOptions &options, std::string_view text, std::string_view word,
					   const ScriptVisitors &visitors)
{
	const SpacedWord placed = {{text.data(), word.data()}, word, text.substr(word.data() - text.data() + word.size())};
	if (std::string contraction = options.n_stopwords > 0 ? placed.contraction() : ""; !contraction.empty()) {
		normalize_word(options, &contraction);
		if (std::binary_search(options.stopwords, options.stopwords + options.n_stopwords, contraction))
			return visitors.stopwords(word, word);
	}
	word = placed.with_signs();
	return visitors.words(word, word);
}

} /* namespace */

bool visit_spaced_run(const TextOptions &options, std::string_view text, std::string_view run,
					  const ScriptVisitors &visitors)
{
	constexpr size_t kLongestUnit = 2;
	const char *start = run.data(), *const end = start + run.size();
	size_t letters = 0;
	for (std::string_view rest = is_ascii(run) ? "" : run; !rest.empty();) {
		const char *at = rest.data();
		const char32_t c = take_character(rest);
		if (!is_raised_digit(c)) {
			letters = is_numeric(c) ? 0 : letters + 1;
		} else if (letters == 0 || letters > kLongestUnit) {
			if (at > start && visit_spaced_word(options, text, {start, at}, visitors))
				return true;
			start = rest.data();
			letters = 0;
		}
	}
	return start < end && visit_spaced_word(options, text, {start, end}, visitors);
}

bool is_english_half(std::string_view word) noexcept
{
	constexpr std::string_view kHalves[] = {"d",  "don", "haven", "ll", "m",  "ma",  "o",
											"re", "s",   "shan",  "t",  "ve", "won", "y"};
	return std::ranges::binary_search(kHalves, word);
}

size_t final_apostrophe(std::string_view text) noexcept
{
	for (const std::string_view apostrophe : kApostrophes)
		if (text.ends_with(apostrophe))
			return apostrophe.size();
	return 0;
}

} /* namespace vecext::filter */
