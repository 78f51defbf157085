/*
 * stopwords.h: languages that the text options know by name.
 */
#pragma once

#include <string_view>
#include <vector>

namespace vecext::filter {

struct LanguageName {
	std::string_view code, name;
};

/* Those that have stopwords or a stemmer. Some come twice. May throw std::bad_alloc. */
std::vector<LanguageName> listed_languages();

/* The stopwords of a language (name or code), a constant. A blank or a newline follows
 * each word. Empty for an unknown language. */
std::string_view stopwords_of(std::string_view language) noexcept;

/* The Snowball algorithm of a language (name or ISO code), a constant, or null. */
const char *snowball_algorithm(std::string_view language) noexcept;

} /* namespace vecext::filter */
