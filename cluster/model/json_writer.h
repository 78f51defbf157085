/*
 * json_writer.h: JSON text, written once, front to back.
 *
 * Commas are the writer's business: begin an object, name a member, write its
 * value. Floats stay floats (1.0), each in the shortest form that reads back to
 * the same value of its width; what is not finite becomes null.
 */
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace vecext::model {

/* How a line feed, a carriage return and a tab are spelled. Both are released: answers and payloads
 * have \n, while metadata, snapshots' descriptions and the log have \u000a. */
enum class JsonEscapes : uint8_t { kShort, kNumeric };

class JsonWriter {
public:
	explicit JsonWriter(JsonEscapes escapes = JsonEscapes::kShort) : escapes_(escapes) {}

	void begin_object() { open('{'); }
	void end_object() { close('}'); }
	void begin_array() { open('['); }
	void end_array() { close(']'); }

	void name(std::string_view key);
	void text(std::string_view value);
	void boolean(bool value);
	void null();
	void integer(int64_t value);
	void unsigned_integer(uint64_t value);
	void number(double value);
	void number32(float value);
	void payload_float(double value); /* finite; with a point and no exponent, so jsonb keeps it a float */
	void raw(std::string_view json);  /* a JSON text as it is */

	/* Calls write(*this, item) for each. */
	template <class Items, class Write> void array(const Items &items, const Write &write)
	{
		begin_array();
		for (const auto &item : items)
			write(*this, item);
		end_array();
	}

	/* A member: its name and its value. */
	void begin_object(std::string_view key) { name(key), begin_object(); }
	void begin_array(std::string_view key) { name(key), begin_array(); }
	JsonWriter &text(std::string_view key, std::string_view value) { return name(key), text(value), *this; }
	JsonWriter &boolean(std::string_view key, bool value) { return name(key), boolean(value), *this; }
	JsonWriter &unsigned_integer(std::string_view key, uint64_t value)
	{
		return name(key), unsigned_integer(value), *this;
	}
	JsonWriter &number(std::string_view key, double value) { return name(key), number(value), *this; }
	JsonWriter &raw(std::string_view key, std::string_view value) { return name(key), raw(value), *this; }

	/* As raw(), but leaves the member out if its value is empty, zero or false. */
	JsonWriter &unless_empty(std::string_view key, std::string_view json);

	size_t size() const { return text_.size(); }
	void reserve(size_t bytes) { text_.reserve(bytes); }
	std::string take() { return std::move(text_); }
	std::string take_object() { return end_object(), take(); }

private:
	void open(char bracket);
	void close(char bracket);
	void separate();
	void escape(char c);

	JsonEscapes escapes_;
	std::string text_;
	bool first_ = true; /* no comma before the next value */
};

/* Small values that are put together from their parts' texts. They have numeric escapes. */
JsonWriter json_object(); /* has begun; ends with take_object() */
std::string json_string(std::string_view text);
std::string json_bytes(std::string_view bytes); /* a string, or an array of numbers if they are not UTF-8 */
std::string json_number(double value);          /* finite; the shortest form, so 1.0 is 1 */

template <class Items, class Print> std::string json_array(const Items &items, const Print &print)
{
	JsonWriter list;
	list.array(items, [&](JsonWriter &out, const auto &item) { out.raw(print(item)); });
	return list.take();
}

} /* namespace vecext::model */
