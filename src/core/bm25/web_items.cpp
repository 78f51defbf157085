/*
 * web_items.cpp: cuts a typed text at blanks and quotes, and reads minus signs, stars and OR. See web_items.h.
 */
#include "core/bm25/web_items.h"

#include <algorithm>
#include <utility>

#include <unicode/uchar.h>

#include "core/bm25/written_words.h"
#include "core/embed/words.h"
#include "core/filter/letters.h"
#include "core/filter/text_scripts.h"
#include "vecext/websearch.h"

namespace vecext::bm25 {

namespace {

bool is_among(std::u32string_view characters, char32_t c)
{
	return characters.find(c) != std::u32string_view::npos;
}

bool is_quotation_mark(char32_t c)
{
	return (c == '"' || c >= 0x80) && is_among(U"\"“”„«»「」＂", c);
}

template <class Test> bool skip_character(std::string_view *text, Test test)
{
	std::string_view rest = *text;
	if (rest.empty() || !test(take_character(rest)))
		return false;
	*text = rest;
	return true;
}

template <class Test> std::string_view take_characters(std::string_view *text, Test test)
{
	const std::string_view whole = *text;
	while (skip_character(text, test)) {
	}
	return whole.substr(0, whole.size() - text->size());
}

/* As in -110, -0.5 and -40°C. A version or a date behind a minus is excluded. */
bool begins_with_negative_number(std::string_view text)
{
	const auto skips_digits = [&text] {
		return !take_characters(&text, [](char32_t c) { return c >= '0' && c <= '9'; }).empty();
	};
	if (!skip_character(&text, [](char32_t c) { return c == '-'; }) || !skips_digits())
		return false;
	if (skip_character(&text, [](char32_t c) { return c == '.' || c == ','; }))
		skips_digits();
	if (skip_character(&text, filter::is_alphanumeric))
		return false;
	const auto continues_item = [](char32_t c) { return !filter::is_space(c) && !is_quotation_mark(c); };
	return std::ranges::none_of(take_characters(&text, continues_item), is_digit);
}

/* Takes what joins two words from the front of a text, unless it rather separates them. */
bool skip_joint(char before, std::string_view *text)
{
	if (is_digit(before) && text->size() > 1 && text->front() == ',' && is_digit((*text)[1])) {
		text->remove_prefix(1);
		return true;
	}
	/* As in 40°C, 3×4 and 5′10. */
	const auto is_symbol = [](char32_t c) {
		return c >= 0x80 && ((U_GET_GC_MASK(static_cast<UChar32>(c)) & U_GC_S_MASK) != 0 || is_among(U"′″·", c));
	};
	if (is_digit(before) && skip_character(text, is_symbol))
		return true;
	const std::string_view joint = take_characters(text, [](char32_t c) { return is_among(U".-_@/:+=#~\\&%?‐‑", c); });
	return !joint.empty() && joint.find("..") == std::string_view::npos && joint.find("--") == std::string_view::npos;
}

} /* namespace */

/* Two minus signs begin the option of a command, which people search for. While a phrase is typed, it is still open. */
void WebQuery::read_items(std::string_view text)
{
	for (bool follows_or = false; !text.empty();) {
		Item item = {};
		take_characters(&text, filter::is_space);
		item.is_excluded = !begins_with_negative_number(text) &&
						   take_characters(&text, [](char32_t c) { return c == '-'; }).size() == 1;
		item.is_quoted = skip_character(&text, is_quotation_mark);
		item.text = take_characters(
			&text, [&](char32_t c) { return !is_quotation_mark(c) && (item.is_quoted || !filter::is_space(c)); });
		const bool is_closed = item.is_quoted && skip_character(&text, is_quotation_mark);
		item.is_prefix = !is_closed && item.text.ends_with('*');
		const bool is_or = item.text == "OR" && !item.is_quoted && !item.is_excluded;
		item.follows_or = std::exchange(follows_or, is_or) && !items_.empty();
		if (is_or || item.text.empty())
			continue;
		if (item.follows_or)
			items_.back().precedes_or = true;
		items_.push_back(item);
	}
}

/* `whitespace` keeps compounds whole, and a phrase of `prefix` could not have unfinished words. */
std::string_view find_compound(const filter::TextOptions &options, std::string_view text) noexcept
{
	using filter::Tokenizer;
	const bool has_one_script = options.version == 1 && options.tokenizer == Tokenizer::kWord;
	const auto is_of_word = [&](char32_t c) {
		return filter::is_of_spaced_word(c) || (has_one_script && filter::is_alphanumeric(c)) ||
			   (c == '_' && options.tokenizer == Tokenizer::kCode);
	};
	const bool has_compounds = options.tokenizer != Tokenizer::kWhitespace && options.tokenizer != Tokenizer::kPrefix;
	for (std::string_view rest = has_compounds ? text : ""; !rest.empty();) {
		take_characters(&rest, [&](char32_t c) { return !is_of_word(c); });
		const std::string_view word = take_characters(&rest, is_of_word);
		if (word.empty())
			break;
		for (std::string_view next = rest;
			 skip_joint(*(rest.data() - 1), &next) && !take_characters(&next, is_of_word).empty();)
			rest = next;
		rest.remove_prefix(signs_in(rest).size());
		const size_t minus = is_digit(word.front()) ? minus_in({text.data(), word.data()}) : 0;
		if (const std::string_view found = {word.data() - minus, rest.data()}; found.size() > word.size())
			return found;
	}
	return text.substr(text.size());
}

bool is_hyphenated(std::string_view compound) noexcept
{
	take_characters(&compound, [](char32_t c) {
		return is_among(U"-‐‑", c) || (filter::is_of_spaced_word(c) && !filter::is_numeric(c));
	});
	return compound.empty();
}

bool has_spaced_word(std::string_view text) noexcept
{
	take_characters(&text, [](char32_t c) { return !filter::is_of_spaced_word(c); });
	return !text.empty();
}

} /* namespace vecext::bm25 */
