/*
 * json_writer.cpp: structure and number formats.
 */
#include "model/json_writer.h"

#include <simdjson.h>

#include <charconv>
#include <cmath>

namespace vecext::model {

namespace {

template <class Number> void append_number(std::string &out, Number value)
{
	char digits[32];
	const auto end = std::to_chars(digits, digits + sizeof(digits), value).ptr;
	out.append(digits, static_cast<size_t>(end - digits));
}

template <class Float> void append_float(std::string &out, Float value)
{
	if (!std::isfinite(value)) {
		out.append("null");
		return;
	}
	const size_t start = out.size();
	append_number(out, value);
	if (value == std::trunc(value) && out.find('.', start) == std::string::npos &&
		out.find('e', start) == std::string::npos)
		out.append(".0");
}

} /* namespace */

void JsonWriter::separate()
{
	if (!first_)
		text_.push_back(',');
	first_ = false;
}

void JsonWriter::open(char bracket)
{
	separate();
	text_.push_back(bracket);
	first_ = true;
}

void JsonWriter::close(char bracket)
{
	text_.push_back(bracket);
	first_ = false;
}

void JsonWriter::name(std::string_view key)
{
	text(key);
	text_.push_back(':');
	first_ = true;
}

void JsonWriter::text(std::string_view value)
{
	separate();
	text_.push_back('"');
	size_t done = 0;
	for (size_t i = 0; i < value.size(); i++) {
		if (static_cast<unsigned char>(value[i]) >= 0x20 && value[i] != '"' && value[i] != '\\')
			continue;
		text_.append(value, done, i - done);
		escape(value[i]);
		done = i + 1;
	}
	text_.append(value, done);
	text_.push_back('"');
}

void JsonWriter::escape(char c)
{
	constexpr char digits[] = "0123456789abcdef";
	text_.push_back('\\');
	if (c == '"' || c == '\\')
		text_.push_back(c);
	else if (escapes_ == JsonEscapes::kShort && (c == '\n' || c == '\r' || c == '\t'))
		text_.push_back(c == '\n' ? 'n' : c == '\r' ? 'r' : 't');
	else
		text_.append({'u', '0', '0', digits[c >> 4], digits[c & 15]});
}

void JsonWriter::boolean(bool value)
{
	raw(value ? "true" : "false");
}

void JsonWriter::null()
{
	raw("null");
}

void JsonWriter::integer(int64_t value)
{
	separate();
	append_number(text_, value);
}

void JsonWriter::unsigned_integer(uint64_t value)
{
	separate();
	append_number(text_, value);
}

void JsonWriter::number(double value)
{
	separate();
	append_float(text_, value);
}

void JsonWriter::number32(float value)
{
	separate();
	append_float(text_, value);
}

void JsonWriter::payload_float(double value)
{
	/* 309 digits before the point, or 324 + 17 behind it, are the most. */
	char digits[400];
	const std::string_view fixed(digits, std::to_chars(digits, std::end(digits), value, std::chars_format::fixed).ptr);
	raw(fixed);
	if (fixed.find('.') == std::string_view::npos)
		text_.append(".0");
}

void JsonWriter::raw(std::string_view json)
{
	separate();
	text_.append(json);
}

JsonWriter &JsonWriter::unless_empty(std::string_view key, std::string_view json)
{
	return json == "[]" || json == "{}" || json == "0" || json == "false" ? *this : raw(key, json);
}

JsonWriter json_object()
{
	JsonWriter out(JsonEscapes::kNumeric);
	out.begin_object();
	return out;
}

std::string json_string(std::string_view text)
{
	JsonWriter out(JsonEscapes::kNumeric);
	out.text(text);
	return out.take();
}

std::string json_bytes(std::string_view bytes)
{
	if (simdjson::validate_utf8(bytes))
		return json_string(bytes);
	return json_array(bytes, [](unsigned char byte) { return std::to_string(byte); });
}

std::string json_number(double value)
{
	std::string text;
	append_number(text, value);
	return text;
}

} /* namespace vecext::model */
