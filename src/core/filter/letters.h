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

} /* namespace vecext::filter */
