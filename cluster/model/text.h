/*
 * text.h: the first steps in reading a header, a setting or a name.
 */
#pragma once

#include <charconv>
#include <optional>
#include <string>
#include <string_view>

namespace vecext::model {

/* Changes only ASCII's letters. */
inline std::string lower_case(std::string_view text)
{
	std::string lower(text);
	for (char &c : lower)
		if (c >= 'A' && c <= 'Z')
			c += 'a' - 'A';
	return lower;
}

inline std::string_view trimmed(std::string_view text, std::string_view blanks = " \t")
{
	const size_t first = text.find_first_not_of(blanks);
	return first == text.npos ? "" : text.substr(first, text.find_last_not_of(blanks) + 1 - first);
}

/* -1 if it is none. */
inline int hex_digit(char c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	const char lower = static_cast<char>(c | 0x20);
	return lower >= 'a' && lower <= 'f' ? lower - 'a' + 10 : -1;
}

/* Unset unless the whole text is a number that the type holds. An integer may be given a base. */
template <class Number, class... Base> std::optional<Number> parse_number(std::string_view text, Base... base)
{
	Number number{};
	const std::from_chars_result read = std::from_chars(text.data(), text.data() + text.size(), number, base...);
	return read.ec == std::errc() && read.ptr == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

} /* namespace vecext::model */
