/*
 * field_value.cpp: the readers of field_value.h that do not depend on the view.
 */
#include "vecext/filter/field_value.h"

#include <algorithm>

namespace vecext::filter {

namespace {

int hex_digit(char c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	const char lower = static_cast<char>(c | 32);
	return lower >= 'a' && lower <= 'f' ? lower - 'a' + 10 : -1;
}

} /* namespace */

std::optional<FieldType> field_type_named(std::string_view name) noexcept
{
	const auto *found = std::find(std::begin(kFieldTypeNames), std::end(kFieldTypeNames), name);
	if (found == std::end(kFieldTypeNames))
		return std::nullopt;
	return static_cast<FieldType>(found - kFieldTypeNames);
}

bool read_uuid(std::string_view text, unsigned char bytes[16]) noexcept
{
	if (text.starts_with("urn:uuid:"))
		text.remove_prefix(9);
	else if (text.size() == 38 && text.starts_with('{') && text.ends_with('}'))
		text = text.substr(1, 36);
	const bool hyphens = text.size() == 36;
	if (!hyphens && text.size() != 32)
		return false;
	size_t at = 0;
	for (int i = 0; i < 16; i++) {
		if (hyphens && (i == 4 || i == 6 || i == 8 || i == 10) && text[at++] != '-')
			return false;
		const int high = hex_digit(text[at]), low = hex_digit(text[at + 1]);
		if (high < 0 || low < 0)
			return false;
		bytes[i] = static_cast<unsigned char>(high << 4 | low);
		at += 2;
	}
	return true;
}

bool read_whole(JsonNumber number, int64_t *integer) noexcept
{
	if (number.is_integer) {
		*integer = number.integer;
		return true;
	}
	if (number.value < -0x1p63 || number.value >= 0x1p63)
		return false;
	*integer = static_cast<int64_t>(number.value);
	return static_cast<double>(*integer) == number.value;
}

} /* namespace vecext::filter */
