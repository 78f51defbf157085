/*
 * json_syntax.cpp: follows brackets, commas and colons, and lets simdjson judge each scalar.
 */
#include "api/rest/json_syntax.h"

#include <simdjson.h>

#include <algorithm>

namespace vecext::api::rest {

namespace {

constexpr std::string_view kSpace = " \t\r\n";
constexpr size_t kLongestQuote = 40;

/* Thrown within this file only. */
struct Mistake {
	std::string problem;
	size_t offset;
};

std::string string_problem(simdjson::error_code error)
{
	if (error == simdjson::UTF8_ERROR)
		return "invalid UTF-8 in the string";
	return "invalid escape or lone surrogate in the string";
}

std::string word_problem(std::string_view word)
{
	if (word.starts_with("\uFEFF"))
		return "expected value, found a byte order mark";
	const auto is_printable = [](unsigned char c) { return c > ' ' && c < 0x7f; };
	if (word.empty() || !std::all_of(word.begin(), word.end(), is_printable))
		return "expected value";
	const std::string quoted = "`" + std::string(word.substr(0, kLongestQuote)) + "`";
	const bool is_number = word.find_first_not_of("0123456789+-.eE") == word.npos;
	return (is_number ? "invalid or out-of-range number " : "expected value, found ") + quoted;
}

class Scanner {
public:
	explicit Scanner(std::string_view json) : json_(json) {}

	void document(size_t levels)
	{
		value(levels);
		at_ = json_.find_first_not_of(kSpace, at_);
		if (at_ != json_.npos)
			fail("trailing characters");
	}

private:
	void value(size_t levels)
	{
		const char first = next();
		if (first == '[' || first == '{')
			container(first == '[' ? ']' : '}', levels - 1);
		else if (first == '"')
			string();
		else
			word();
	}

	void container(char close, size_t levels)
	{
		at_++;
		if (take(close))
			return;
		if (levels == 0)
			fail("recursion limit exceeded");
		do {
			if (next() == close)
				fail("trailing comma");
			if (close == '}')
				key();
			value(levels);
		} while (take(','));
		if (!take(close))
			fail(std::string("expected `,` or `") + close + "`");
	}

	void key()
	{
		if (next() != '"')
			fail("key must be a string");
		string();
		if (!take(':'))
			fail("expected `:`");
	}

	void string()
	{
		size_t end = at_ + 1;
		for (; end < json_.size() && json_[end] != '"'; end += json_[end] == '\\' ? 2 : 1)
			if (static_cast<unsigned char>(json_[end]) < ' ')
				throw Mistake{"control character in a string", end};
		if (end >= json_.size())
			throw Mistake{"EOF while parsing a string", json_.size()};
		if (const auto error = check(json_.substr(at_, end + 1 - at_)))
			fail(string_problem(error));
		at_ = end + 1;
	}

	/* A number, true, false or null. */
	void word()
	{
		const std::string_view text = json_.substr(at_, json_.find_first_of(" \t\r\n,:[]{}\"", at_) - at_);
		if (text.empty() || check(text))
			fail(word_problem(text));
		at_ += text.size();
	}

	/* Within an array, since simdjson has other rules for a scalar that is the whole document. */
	simdjson::error_code check(std::string_view scalar)
	{
		padded_.reserve(scalar.size() + 2 + simdjson::SIMDJSON_PADDING);
		padded_.assign("[").append(scalar).append("]");
		return parser_.parse(padded_).error();
	}

	char next()
	{
		at_ = std::min(json_.size(), json_.find_first_not_of(kSpace, at_));
		if (at_ == json_.size())
			fail("EOF while parsing a value");
		return json_[at_];
	}

	bool take(char wanted)
	{
		const bool is_there = next() == wanted;
		at_ += is_there;
		return is_there;
	}

	[[noreturn]] void fail(std::string problem) const { throw Mistake{std::move(problem), at_}; }

	const std::string_view json_;
	size_t at_ = 0;
	std::string padded_;
	simdjson::dom::parser parser_;
};

/* The end of the text has the column of its last byte. */
std::string place(std::string_view json, size_t offset)
{
	const std::string_view before = json.substr(0, offset);
	const size_t line_start = before.rfind('\n') + 1; /* 0 in the first line */
	return "line " + std::to_string(1 + std::count(before.begin(), before.end(), '\n')) + " column " +
		   std::to_string(std::min(offset + 1, json.size()) - line_start);
}

} /* namespace */

std::optional<std::string> find_syntax_error(std::string_view json, size_t max_depth)
{
	try {
		Scanner(json).document(max_depth);
		return std::nullopt;
	} catch (const Mistake &mistake) {
		return mistake.problem + " at " + place(json, mistake.offset);
	}
}

} /* namespace vecext::api::rest */
