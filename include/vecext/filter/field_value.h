/*
 * field_value.h: the values of a payload's field, and which of them an index holds.
 *
 * indexed_value() is the one place that says what a field of a type consists of.
 * Keys of indexes, conditions on typed fields, facets, orderings, counts and
 * formulas all ask it. Payloads are seen through a View (evaluate.h).
 */
#pragma once

#include <array>
#include <optional>

#include "vecext/filter/datetime.h"
#include "vecext/filter/geo.h"
#include "vecext/filter/json.h"
#include "vecext/filter/path.h"

namespace vecext::filter {

enum class FieldType : uint8_t { kKeyword, kInteger, kFloat, kBool, kDatetime, kUuid, kGeo, kText };

/* In the order of FieldType. */
inline constexpr const char *kFieldTypeNames[] = {"keyword",  "integer", "float", "bool",
												  "datetime", "uuid",    "geo",   "text"};

inline const char *name_of(FieldType type)
{
	return kFieldTypeNames[static_cast<size_t>(type)];
}

std::optional<FieldType> field_type_named(std::string_view name) noexcept;

using Uuid = std::array<unsigned char, 16>;

inline std::string_view bytes_of(const Uuid &uuid)
{
	return {reinterpret_cast<const char *>(uuid.data()), uuid.size()};
}

/* 32 hexadecimal digits in either case: plain, with hyphens as 8-4-4-4-12, the latter in
 * braces, or behind "urn:uuid:". */
bool read_uuid(std::string_view text, unsigned char bytes[16]) noexcept;

/* The signed 64-bit integer that a number equals, however it is written: 5.0 is 5. */
bool read_whole(JsonNumber number, int64_t *integer) noexcept;

/* Only the member of the field's type is set. */
struct FieldValue {
	std::string_view text; /* keyword, text: a view into the payload */
	int64_t integer = 0;   /* integer; bool: 0 or 1; datetime: microseconds since 1970 */
	double number = 0;     /* float */
	GeoPoint point = {};   /* geo */
	Uuid uuid = {};        /* uuid */
};

/* Calls visit with each value that the steps find; true as soon as visit is. */
template <class View, class Visit>
bool any_value(const PathStep *step, const PathStep *end, const View &value, Visit &&visit)
{
	if (step == end)
		return visit(value);
	View next;
	switch (step->kind) {
	case PathStep::kKey:
		return value.kind() == JsonKind::kObject && value.member(step->key, &next) &&
			   any_value(step + 1, end, next, visit);
	case PathStep::kIndex:
		return value.kind() == JsonKind::kArray && value.element(step->index, &next) &&
			   any_value(step + 1, end, next, visit);
	case PathStep::kEach:
		return value.kind() == JsonKind::kArray &&
			   value.any_element([&](const View &element) { return any_value(step + 1, end, element, visit); });
	}
	return false;
}

/* The same, with the elements of a found array in its place. */
template <class View, class Visit> bool any_item(const PayloadPath &path, const View &payload, Visit &&visit)
{
	return any_value(path.begin(), path.end(), payload, [&](const View &value) {
		return value.kind() == JsonKind::kArray ? value.any_element(visit) : visit(value);
	});
}

/* A value that is an object with lon and lat within their bounds. */
template <class View> bool read_point(const View &value, GeoPoint *point)
{
	View lon, lat;
	if (value.kind() != JsonKind::kObject || !value.member("lon", &lon) || !value.member("lat", &lat) ||
		lon.kind() != JsonKind::kNumber || lat.kind() != JsonKind::kNumber)
		return false;
	*point = {lon.number().value, lat.number().value};
	return is_on_earth(*point);
}

/* What an index of the type holds for an item of any_item(). False if it ignores the item. */
template <class View> bool indexed_value(FieldType type, const View &item, FieldValue *value)
{
	const JsonKind kind = item.kind();
	switch (type) {
	case FieldType::kKeyword:
	case FieldType::kText:
		if (kind == JsonKind::kString)
			value->text = item.text();
		return kind == JsonKind::kString;
	case FieldType::kInteger:
		return kind == JsonKind::kNumber && read_whole(item.number(), &value->integer);
	case FieldType::kFloat:
		if (kind == JsonKind::kNumber)
			value->number = item.number().value;
		return kind == JsonKind::kNumber;
	case FieldType::kBool:
		if (kind == JsonKind::kBool)
			value->integer = item.boolean();
		return kind == JsonKind::kBool;
	case FieldType::kDatetime:
		return kind == JsonKind::kString && read_datetime(item.text(), &value->integer);
	case FieldType::kUuid:
		return kind == JsonKind::kString && read_uuid(item.text(), value->uuid.data());
	case FieldType::kGeo:
		return read_point(item, &value->point);
	}
	return false;
}

/* Calls visit with each FieldValue at the path, repeated ones too; true as soon as visit is. */
template <class View, class Visit>
bool any_indexed_value(FieldType type, const PayloadPath &path, const View &payload, Visit &&visit)
{
	return any_item(path, payload, [&](const View &item) {
		FieldValue value;
		return indexed_value(type, item, &value) && visit(value);
	});
}

} /* namespace vecext::filter */
