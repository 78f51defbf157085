/*
 * reader.cpp: conversions of configuration values.
 */
#include "config/reader.h"

#include <strings.h>

#include <algorithm>

#include "model/text.h"

namespace vecext::config {

namespace {

bool is_any(const std::string &text, std::initializer_list<const char *> words)
{
	for (const char *word : words)
		if (strcasecmp(text.c_str(), word) == 0)
			return true;
	return false;
}

std::string shown(double number)
{
	char digits[32];
	return std::string(digits, std::to_chars(digits, digits + sizeof(digits), number).ptr);
}

/* Secrets do not belong into a log. */
bool is_secret(const std::string &key)
{
	return key.find("api_key") != std::string::npos || key.find("secret") != std::string::npos ||
		   key == "postgres.url" || key == "postgres.api_url" || key == "postgres.embedder_url" || key == "source.url";
}

} /* namespace */

void Reader::read(const std::string &key, bool &out) const
{
	const Value *value = layers_.find(key);
	if (!value)
		return;
	if (value->kind == Value::kScalar && is_any(value->text, {"true", "yes", "on", "1"}))
		out = true;
	else if (value->kind == Value::kScalar && is_any(value->text, {"false", "no", "off", "0"}))
		out = false;
	else
		refuse(key, *value, "true or false");
}

void Reader::read(const std::string &key, std::string &out) const
{
	const Value *value = layers_.find(key);
	if (!value)
		return;
	if (value->kind == Value::kList)
		refuse(key, *value, "a text");
	out = value->kind == Value::kNull ? std::string() : value->text;
}

void Reader::read(const std::string &key, double &out, double low, double high) const
{
	const Value *value = layers_.find(key);
	if (!value)
		return;
	const std::optional<double> number = model::parse_number<double>(value->text);
	if (!number || !(*number >= low && *number <= high))
		refuse(key, *value, "a number from " + shown(low) + " to " + shown(high));
	out = *number;
}

uint64_t Reader::integer(const std::string &key, const Value &value, uint64_t low, uint64_t high)
{
	const std::optional<uint64_t> number = model::parse_number<uint64_t>(value.text);
	if (!number || *number < low || *number > high)
		refuse(key, value,
			   high == std::numeric_limits<uint64_t>::max()
				   ? "an integer of at least " + std::to_string(low)
				   : "an integer from " + std::to_string(low) + " to " + std::to_string(high));
	return *number;
}

void Reader::read_version(const std::string &key, std::string &out) const
{
	const Value *value = layers_.find(key);
	if (!value || value->is_unset())
		return;
	read(key, out);
	const bool has_three_parts = std::ranges::count(out, '.') == 2 && ("." + out + ".").find("..") == out.npos;
	if (!has_three_parts || out.find_first_not_of("0123456789.") != out.npos)
		refuse(key, *value, "a version of three numbers, such as 1.19.0");
}

std::optional<size_t> Reader::word_place(const std::string &key, std::span<const std::string_view> words) const
{
	const Value *value = layers_.find(key);
	if (!value || value->is_unset())
		return std::nullopt;
	std::string expected;
	for (size_t place = 0; place < words.size(); place++) {
		const std::string word(words[place]);
		if (same_word(value->text, word.c_str()))
			return place;
		expected.append(place == 0 ? "one of " : ", ").append(word);
	}
	refuse(key, *value, expected);
}

bool Reader::same_word(const std::string &text, const char *word)
{
	return is_any(text, {word});
}

void Reader::refuse(const std::string &key, const Value &value, const std::string &expected)
{
	std::string found = value.kind == Value::kNull   ? "null"
						: value.kind == Value::kList ? "a list"
													 : "\"" + value.text + "\"";
	if (is_secret(key) || is_secret(value.text)) /* a text may have swallowed the next line */
		found = "the value";
	throw ConfigError(value.source + ": " + key + ": " + found + " is not " + expected);
}

} /* namespace vecext::config */
