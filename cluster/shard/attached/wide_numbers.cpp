/*
 * wide_numbers.cpp: see wide_numbers.h.
 */
#include "shard/attached/wide_numbers.h"

#include <algorithm>
#include <charconv>
#include <cstdint>

namespace vecext::shard {

namespace {

template <class Number> bool parses_as(std::string_view text)
{
	Number value = 0;
	return std::from_chars(text.data(), text.data() + text.size(), value).ec == std::errc();
}

/* As an integer, only the digits before the point are read. */
bool is_wide_number(std::string_view text)
{
	return !parses_as<int64_t>(text) && !parses_as<uint64_t>(text);
}

std::string readable_number(const std::string &text)
{
	if (!parses_as<double>(text))
		return '"' + text + '"';
	return text.find('.') == std::string::npos ? text + ".0" : text;
}

} /* namespace */

std::string with_readable_numbers(std::string json)
{
	std::string changed;
	size_t copied = 0;
	bool in_string = false;
	for (size_t at = 0; at < json.size(); at++) {
		const char c = json[at];
		if (c == '\\') {
			at++;
		} else if (c == '"') {
			in_string = !in_string;
		} else if (!in_string && (c == '-' || (c >= '0' && c <= '9'))) {
			const size_t end = std::min(json.find_first_of(",]}", at), json.size());
			if (const auto text = std::string_view(json).substr(at, end - at); is_wide_number(text)) {
				changed.append(json, copied, at - copied).append(readable_number(std::string(text)));
				copied = end;
			}
			at = end;
		}
	}
	return copied == 0 ? std::move(json) : changed + json.substr(copied);
}

} /* namespace vecext::shard */
