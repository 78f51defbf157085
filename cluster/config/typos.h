/*
 * typos.h: mistakes in a YAML text that are hard to see, and that a parser misreads or
 * reports in the wrong place. The messages never quote a value, which may be a secret.
 */
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace vecext::config {

struct Typo {
	size_t line; /* from 1 */
	std::string problem;
};

/* The first invisible character that changes the structure, even if the text still parses:
 * a line that ends in CR alone, or an unusual space around the name of a setting. Also an
 * API key that is read as a comment or an anchor. */
std::optional<Typo> find_invisible_typo(std::string_view text);

/* The likely cause of a parser's error: a tab as indentation, no space after a colon, or a
 * line of another language. */
std::optional<Typo> find_syntax_typo(std::string_view text);

/* The letters, digits, "_", "-" and "." with which a text begins. */
std::string_view leading_name(std::string_view text);

} /* namespace vecext::config */
