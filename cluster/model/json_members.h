/*
 * json_members.h: reads what json_writer.h has written. All functions throw std::exception for a
 * value of another form.
 */
#pragma once

#include <simdjson.h>

#include <algorithm>
#include <charconv>
#include <limits>
#include <optional>
#include <string>

namespace vecext::model::members {

using simdjson::dom::element;

/* Only the shortest form counts, so that no two keys mean the same. */
template <class T> T decimal_from(std::string_view text)
{
	T value = 0;
	std::from_chars(text.data(), text.data() + text.size(), value);
	if (std::to_string(value) != text)
		throw std::runtime_error("`" + std::string(text) + "` is not a number");
	return value;
}

template <class T = uint64_t> T number_from(element json)
{
	const uint64_t value = json.get_uint64();
	if (value > std::numeric_limits<T>::max())
		throw std::runtime_error(std::to_string(value) + " is too large");
	return static_cast<T>(value);
}

inline bool flag_from(element json)
{
	return json.get_bool();
}

inline std::string text_from(element json)
{
	return std::string(std::string_view(json.get_string()));
}

inline simdjson::dom::array items_of(element json)
{
	return json.get_array();
}

inline simdjson::dom::object members_of(element json)
{
	return json.get_object();
}

inline std::optional<element> optional_member(element json, std::string_view name)
{
	element member;
	return json[name].get(member) == simdjson::SUCCESS ? std::optional(member) : std::nullopt;
}

inline std::string bytes_from(element json)
{
	if (json.is_string())
		return text_from(json);
	std::string bytes;
	for (const element byte : items_of(json))
		bytes.push_back(static_cast<char>(number_from<uint8_t>(byte)));
	return bytes;
}

/* `names` lists the enum's values in order. */
template <class Enum, class Names> Enum enum_from(element json, const Names &names, const std::string &what)
{
	const std::string name = text_from(json);
	const auto found = std::ranges::find(names, std::string_view(name));
	if (found == std::end(names))
		throw std::runtime_error("the " + what + " `" + name + "` is unknown");
	return static_cast<Enum>(found - std::begin(names));
}

} /* namespace vecext::model::members */
