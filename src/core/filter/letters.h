/*
 * letters.h: Unicode properties and mappings of characters, from ICU. Functions that
 * change a string may throw std::bad_alloc.
 */
#pragma once

#include <string>

namespace vecext::filter {

/* A letter (Alphabetic) or a number (Nd, Nl, No), as Qdrant's paths and word
 * tokenizer mean it. */
bool is_alphanumeric(char32_t character) noexcept;

/* Uppercase. */
bool is_capital(char32_t character) noexcept;

/* Nd, Nl or No. */
bool is_numeric(char32_t character) noexcept;

/* White_Space. */
bool is_space(char32_t character) noexcept;

void append_utf8(char32_t character, std::string *to);

/* Replaces the characters that have an ASCII equivalent, and keeps the others. */
void fold_to_ascii(std::string *token);

/* Unicode's full lower case, the same in every locale. */
void to_lower(std::string *token);

bool is_ascii(std::string_view text) noexcept;

/* NFKC or NFKD. */
enum class Marks : bool { kComposed, kDecomposed };
std::string compatibility_form(std::string_view text, Marks marks);

/* A thread cuts one text at a time with ICU's dictionaries. The second function gives 0 after the last word. */
void begin_dictionary_words(std::string_view text);
size_t next_dictionary_word_end() noexcept;

/* Calls stops(word) for each word, until it returns true. */
template <class Stops> bool any_dictionary_word(std::string_view text, Stops stops)
{
	begin_dictionary_words(text);
	for (size_t start = 0, end = 0; (end = next_dictionary_word_end()) != 0; start = end)
		if (stops(text.substr(start, end - start)))
			return true;
	return false;
}

} /* namespace vecext::filter */
