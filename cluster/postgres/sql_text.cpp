/*
 * sql_text.cpp: see sql_text.h.
 */
#include "postgres/sql_text.h"

#include "vecext/bounded_name.h"
#include "model/error.h"

namespace vecext::postgres {

namespace {

constexpr size_t kMaxNameBytes = 63;

std::string quoted(std::string_view text, char quote)
{
	if (text.find('\0') != text.npos) /* libpq would end the statement there */
		throw model::wrong_input("the name `" + std::string(text) + "` contains the character U+0000");
	std::string out(1, quote);
	for (const char c : text) {
		if (c == quote)
			out.push_back(quote);
		out.push_back(c);
	}
	out.push_back(quote);
	return out;
}

} /* namespace */

std::string quote_identifier(std::string_view name)
{
	return quoted(name, '"');
}

std::string quote_literal(std::string_view text)
{
	return quoted(text, '\'');
}

std::string bounded_name(std::string_view name)
{
	return name.size() <= kMaxNameBytes ? std::string(name) : bounded_sql_name(name).data();
}

} /* namespace vecext::postgres */
