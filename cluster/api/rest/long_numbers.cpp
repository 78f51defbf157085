/*
 * long_numbers.cpp: see long_numbers.h.
 */
#include "api/rest/long_numbers.h"

#include <fmt/core.h>

#include <charconv>

#include "model/error.h"

namespace vecext::api::rest {

namespace {

template <class Number> std::optional<Number> whole_text_as(std::string_view text)
{
	Number value = 0;
	const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
	return error == std::errc() && end == text.data() + text.size() ? std::optional(value) : std::nullopt;
}

std::string significant_digits(std::string_view number)
{
	std::string digits(number.substr(0, number.find_first_of("eE")));
	std::erase(digits, '.');
	digits.erase(0, digits.find_first_not_of("-0"));
	return digits.erase(digits.find_last_not_of('0') + 1);
}

/* Clients print a double in its shortest form, or with 16 or 17 digits. */
bool survives_decoding(std::string_view number)
{
	if (whole_text_as<int64_t>(number) || whole_text_as<uint64_t>(number))
		return true;
	const std::optional<double> value = whole_text_as<double>(number);
	const auto is_printed_by = [&](const char *format) {
		return significant_digits(fmt::format(fmt::runtime(format), *value)) == significant_digits(number);
	};
	return value && (is_printed_by("{}") || is_printed_by("{:.16g}") || is_printed_by("{:.17g}"));
}

} /* namespace */

void refuse_long_numbers(std::string_view body)
{
	std::string_view last_string;
	size_t depth = 0; /* of objects within a payload */
	for (size_t at = 0; at < body.size(); at++) {
		const size_t start = at;
		const char c = body[at];
		if (c == '"') {
			for (at++; at < body.size() && body[at] != '"';)
				at += body[at] == '\\' ? 2 : 1;
			last_string = body.substr(start + 1, at - start - 1);
		} else if (c == ',') {
			last_string = {};
		} else if (c == '{' && (depth > 0 || last_string == "payload")) {
			depth++;
		} else if (c == '}' && depth > 0) {
			depth--;
		} else if (depth > 0 && (c == '-' || (c >= '0' && c <= '9'))) {
			const std::string_view number = body.substr(at, body.find_first_not_of("+-.0123456789eE", at) - at);
			if (!survives_decoding(number))
				throw model::wrong_input(fmt::format(
					"The number {:.100} has more digits than a double holds. Send it to an attached table as a string",
					number));
			at += number.size() - 1;
		}
	}
}

} /* namespace vecext::api::rest */
