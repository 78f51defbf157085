/*
 * nul_escape.cpp: see nul_escape.h.
 */
#include "postgres/nul_escape.h"

#include <algorithm>
#include <span>

#include "postgres/sql_text.h"

namespace vecext::postgres {

namespace {

struct Spelling {
	std::string_view given, stored;
};

constexpr Spelling kStandIn{"\uFDD0", "\uFDD1\uFDD2"}, kEscape{"\uFDD1", "\uFDD1\uFDD1"};
constexpr Spelling kInText[] = {{{"\0", 1}, kStandIn.given}, kStandIn, kEscape};

/* An escaped backslash is taken as a whole, since "u0000" may follow it. */
constexpr Spelling kInJson[] = {{"\\u0000", kStandIn.given}, {"\\\\", "\\\\"}, kStandIn, kEscape};

using Side = std::string_view Spelling::*;

std::string respelled(std::string_view text, std::span<const Spelling> spellings, Side from, Side to)
{
	const auto changes_text = [&](const Spelling &one) {
		return one.given != one.stored && text.find(one.*from) != text.npos;
	};
	if (std::none_of(spellings.begin(), spellings.end(), changes_text))
		return std::string(text);
	std::string out;
	out.reserve(text.size());
	while (!text.empty()) {
		const auto found = std::find_if(spellings.begin(), spellings.end(),
										[&](const Spelling &one) { return text.starts_with(one.*from); });
		const Spelling next = found != spellings.end() ? *found : Spelling{text.substr(0, 1), text.substr(0, 1)};
		out.append(next.*to);
		text.remove_prefix((next.*from).size());
	}
	return out;
}

} /* namespace */

std::string escape_text(std::string_view text)
{
	return respelled(text, kInText, &Spelling::given, &Spelling::stored);
}

std::string unescape_text(std::string_view stored)
{
	return respelled(stored, kInText, &Spelling::stored, &Spelling::given);
}

std::string escape_json(std::string_view json)
{
	return respelled(json, kInJson, &Spelling::given, &Spelling::stored);
}

std::string unescape_json(std::string_view stored)
{
	return respelled(stored, kInJson, &Spelling::stored, &Spelling::given);
}

std::string path_literal(std::string_view path)
{
	return quote_literal(escape_text(path));
}

std::string json_literal(std::string_view json)
{
	return quote_literal(escape_json(json));
}

} /* namespace vecext::postgres */
