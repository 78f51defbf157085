/*
 * short_body.cpp: see short_body.h.
 *
 * A parser would read all of a large upsert once more. So this only copies tokens, and the parser
 * judges the short result.
 */
#include "api/common/short_body.h"

#include <simdjson.h>

#include <algorithm>
#include <cctype>

namespace vecext::api {

namespace {

/* Whether a text may be cut before this: not within a character, nor within a pair of surrogates. */
bool begins_character(std::string_view rest)
{
	const bool is_low_surrogate =
		rest.size() > 3 && rest.starts_with("\\u") && (rest[2] | ' ') == 'd' && (rest[3] | ' ') >= 'c';
	return (rest.front() & 0xc0) != 0x80 && !is_low_surrogate;
}

class Shortener {
public:
	explicit Shortener(std::string_view json) : rest_(json) {}

	std::string run()
	{
		while (!rest_.empty() && out_.size() < 2 * kShownBodyBytes) {
			if (rest_.front() == ',' && out_.size() >= kShownBodyBytes)
				return out_ + std::string(closers_.rbegin(), closers_.rend());
			copy_token();
		}
		return rest_.empty() ? out_ : "";
	}

private:
	void copy_token()
	{
		const char c = rest_.front();
		if (c == '"')
			return copy_text();
		if (c == ',' && has_enough_numbers())
			return skip_numbers();
		rest_.remove_prefix(1);
		if (c == ' ' || c == '\n' || c == '\t' || c == '\r')
			return;
		out_.push_back(c);
		if (c == '[' || c == '{')
			closers_.push_back(c == '[' ? ']' : '}');
		else if ((c == ']' || c == '}') && !closers_.empty())
			closers_.pop_back();
		const bool is_of_number = (c >= '0' && c <= '9') || kSigns.find(c) != std::string_view::npos;
		if (c == '[')
			numbers_ = 1;
		else if (c == ',')
			numbers_ += numbers_ > 0;
		else if (!is_of_number)
			numbers_ = 0;
	}

	bool has_enough_numbers() const { return numbers_ >= kShownNumbers; }

	/* A list that goes on with other values is no vector, and is copied. */
	void skip_numbers()
	{
		const auto is_skipped = [](char c) { return (c >= '+' && c <= '9') || c <= ' ' || c == 'e' || c == 'E'; };
		const auto end = std::find_if_not(rest_.begin(), rest_.end(), is_skipped);
		if (end != rest_.end() && *end == ']')
			rest_ = {end, rest_.end()};
		numbers_ = 0;
	}

	void copy_text()
	{
		size_t end = 1, shown = 0;
		while (end < rest_.size() && rest_[end] != '"') {
			if (shown == 0 && end > kShownTextBytes && begins_character(rest_.substr(end)))
				shown = end;
			end += rest_[end] != '\\' ? 1 : rest_.substr(end).starts_with("\\u") ? 6 : 2;
		}
		const bool is_secret = is_after_key_ && out_.ends_with(':');
		const std::string_view text = rest_.substr(0, is_secret ? 1 : shown > 0 ? shown : end);
		out_.append(text).append(is_secret || shown > 0 ? "...\"" : "\"");
		is_after_key_ = names_api_key(text);
		rest_.remove_prefix(std::min(end + 1, rest_.size()));
		numbers_ = 0;
	}

	static constexpr std::string_view kSigns = "+-.eE";

	std::string_view rest_;
	std::string out_, closers_;
	size_t numbers_ = 0; /* begun in the present list; 0 once it has something else */
	bool is_after_key_ = false;
};

} /* namespace */

bool names_api_key(std::string_view name)
{
	std::string letters;
	for (const unsigned char c : name)
		if (std::isalpha(c))
			letters.push_back(static_cast<char>(std::tolower(c)));
	return letters.ends_with("apikey");
}

std::string short_body(std::string_view json)
{
	const std::string shortened = Shortener(json).run();
	simdjson::dom::parser parser;
	return parser.parse(shortened).error() == simdjson::SUCCESS ? shortened : "null";
}

} /* namespace vecext::api */
