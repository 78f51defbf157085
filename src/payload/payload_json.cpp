/*
 * payload_json.cpp: payload_json(payload), which equals payload::text.
 *
 * PostgreSQL before 18 appends a string byte by byte. That is most of the cost of returning a payload.
 */
#include "payload/jsonb_view.h"

extern "C" {
#include "lib/stringinfo.h"
#include "utils/builtins.h"
}

#include "pg/error.h"

namespace vecext::payload {

namespace {

/* How many bytes at the start need no escape. */
size_t unescaped_length(std::string_view text)
{
	using Bytes = uint8 __attribute__((vector_size(16)));
	size_t length = 0;
	for (Bytes bytes; length + sizeof bytes <= text.size(); length += sizeof bytes) {
		memcpy(&bytes, &text[length], sizeof bytes);
		const auto marks = (bytes < ' ') | (bytes == '"') | (bytes == '\\');
		uint64 halves[2];
		memcpy(halves, &marks, sizeof halves);
		if ((halves[0] | halves[1]) != 0)
			break;
	}
	while (length < text.size() && static_cast<uint8>(text[length]) >= ' ' && text[length] != '"' &&
		   text[length] != '\\')
		length++;
	return length;
}

class JsonPrinter {
public:
	text *print(const Jsonb *payload)
	{
		initStringInfo(&out_);
		enlargeStringInfo(&out_, static_cast<int>(VARSIZE(payload)));
		out_.len = VARHDRSZ;
		add_value(JsonbView(payload));
		SET_VARSIZE(out_.data, out_.len);
		return reinterpret_cast<text *>(out_.data);
	}

private:
	void add(std::string_view bytes)
	{
		const auto size = static_cast<int>(bytes.size());
		if (unlikely(size >= out_.maxlen - out_.len))
			enlargeStringInfo(&out_, size);
		memcpy(out_.data + out_.len, bytes.data(), size);
		out_.len += size;
	}

	void add_value(const JsonbView &value)
	{
		switch (value.kind()) {
		case filter::JsonKind::kNull:
			return add("null");
		case filter::JsonKind::kBool:
			return add(value.boolean() ? "true" : "false");
		case filter::JsonKind::kNumber:
			return add(DatumGetCString(DirectFunctionCall1(numeric_out, value.numeric())));
		case filter::JsonKind::kString:
			return add_string(value.text());
		case filter::JsonKind::kArray:
			return add_array(value);
		case filter::JsonKind::kObject:
			return add_object(value);
		}
	}

	void add_array(const JsonbView &array)
	{
		check_stack_depth();
		add("[");
		array.any_element([&, start = out_.len](const JsonbView &element) {
			if (out_.len > start)
				add(", ");
			add_value(element);
			return false;
		});
		add("]");
	}

	void add_object(const JsonbView &object)
	{
		check_stack_depth();
		add("{");
		object.for_each_member([&, start = out_.len](std::string_view key, const JsonbView &value) {
			if (out_.len > start)
				add(", ");
			add_string(key);
			add(": ");
			add_value(value);
		});
		add("}");
	}

	void add_string(std::string_view rest)
	{
		add("\"");
		for (size_t length; (length = unescaped_length(rest)) < rest.size(); rest.remove_prefix(length + 1)) {
			add(rest.substr(0, length));
			add_escape(rest[length]);
		}
		add(rest);
		add("\"");
	}

	void add_escape(char byte)
	{
		constexpr std::string_view kNamed = "\n\"\\\t\r\b\f", kEscapes = R"(\n\"\\\t\r\b\f)";
		if (const size_t place = kNamed.find(byte); place != std::string_view::npos)
			add(kEscapes.substr(2 * place, 2));
		else
			appendStringInfo(&out_, "\\u%04x", byte);
	}

	StringInfoData out_ = {};
};

} /* namespace */

VECEXT_FUNCTION(vecext_payload_json)
{
	PG_RETURN_TEXT_P(JsonPrinter().print(detoasted_payload(PG_GETARG_DATUM(0))));
}

} /* namespace vecext::payload */
