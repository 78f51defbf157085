/*
 * json_object.h: writes the small JSON values that consensus and the catalog store.
 */
#pragma once

#include "model/stored_json.h"

namespace vecext::model {

inline std::string json_string(std::string_view text)
{
	std::string out;
	append_json_string(&out, text);
	return out;
}

class JsonObject {
public:
	JsonObject &json(std::string_view name, const std::string &value)
	{
		members_ += (members_.empty() ? "" : ",") + json_string(name) + ":" + value;
		return *this;
	}
	JsonObject &text(std::string_view name, std::string_view value) { return json(name, json_string(value)); }
	JsonObject &number(std::string_view name, uint64_t value) { return json(name, std::to_string(value)); }
	JsonObject &flag(std::string_view name, bool value) { return json(name, value ? "true" : "false"); }

	/* Leaves the member out if its value is empty, zero or false. */
	JsonObject &unless_empty(std::string_view name, const std::string &value)
	{
		return value == "[]" || value == "{}" || value == "0" || value == "false" ? *this : json(name, value);
	}

	std::string str() const { return "{" + members_ + "}"; }

private:
	std::string members_;
};

template <class Items, class Print> std::string json_array(const Items &items, Print print)
{
	std::string out;
	for (const auto &item : items)
		out += (out.empty() ? "" : ",") + print(item);
	return "[" + out + "]";
}

/* JSON's strings hold UTF-8 only; other bytes become an array of numbers. */
std::string json_bytes(const std::string &bytes);

} /* namespace vecext::model */
