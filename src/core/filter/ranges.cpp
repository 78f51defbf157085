/*
 * ranges.cpp: compiles `range` of numbers or of datetimes, and `values_count`:
 * objects with lt, lte, gt and gte, each optional or null. Of two bounds on one
 * side the narrower holds, which is what both together mean. Bounds are rounded to the
 * field's type first, because rounding can change which one is the narrower.
 */
#include <cmath>

#include "core/filter/tests.h"
#include "vecext/filter/datetime.h"

namespace vecext::filter {

namespace {

template <class T> void narrow_low(T value, bool belongs, Range<T> *range)
{
	if (range->has_low && (value < range->low || (value == range->low && belongs)))
		return;
	range->low = value;
	range->has_low = true;
	range->low_belongs = belongs;
}

template <class T> void narrow_high(T value, bool belongs, Range<T> *range)
{
	if (range->has_high && (value > range->high || (value == range->high && belongs)))
		return;
	range->high = value;
	range->has_high = true;
	range->high_belongs = belongs;
}

/* Reads each bound with `read(place, &value)`, which returns a Status. gt and lt narrow
 * `exclusive`, while gte and lte narrow `inclusive`. Both may be the same range. */
template <class T, class Read>
Status read_bounds(const Place &place, Read read, Range<T> *exclusive, Range<T> *inclusive)
{
	const JsonValue &object = place.value();
	for (const JsonMember *m = object.begin_members(); m < object.end_members(); m++) {
		const bool low = m->key == "gt" || m->key == "gte";
		if (!low && m->key != "lt" && m->key != "lte")
			return place.refuse_key(m->key, "gt, gte, lt and lte");
		if (m->value.kind() == JsonKind::kNull)
			continue;
		T value = {};
		Status status = read(place.at(*m), &value);
		if (!status.is_ok())
			return status;
		const bool belongs = m->key.size() == 3;
		Range<T> *range = belongs ? inclusive : exclusive;
		low ? narrow_low(value, belongs, range) : narrow_high(value, belongs, range);
	}
	return Status::ok();
}

Status read_number(const Place &place, JsonNumber *value)
{
	if (place.kind() != JsonKind::kNumber)
		return place.refuse("The bounds of a range are all numbers or all datetimes.");
	*value = place.value().number();
	return Status::ok();
}

Status read_time(const Place &place, Instant *value)
{
	if (!is_string(place))
		return place.refuse("The bounds of a range are all numbers or all datetimes.");
	if (!read_instant(place.value().text(), value))
		return place.refuse("A datetime is RFC 3339: 2024-05-17T12:30:00Z, 2024-05-17 12:30, or 2024-05-17.");
	return Status::ok();
}

Status read_count(const Place &place, int64_t *value)
{
	const JsonNumber number = place.value().number();
	if (place.kind() != JsonKind::kNumber || !number.is_integer || number.integer < 0)
		return place.refuse("A count of values is an integer and not negative.");
	*value = number.integer;
	return Status::ok();
}

bool has_string_bound(const JsonValue &object)
{
	for (const JsonMember *m = object.begin_members(); m < object.end_members(); m++)
		if (m->value.kind() == JsonKind::kString)
			return true;
	return false;
}

template <class T> Range<T> *new_range(Arena arena)
{
	return new (arena.allocate<Range<T>>(1)) Range<T>();
}

/* A whole bound becomes an integer, so that no stored integer is rounded to be compared. */
JsonNumber as_integer_bound(JsonNumber bound)
{
	int64_t integer;
	if (read_whole(bound, &integer))
		return {bound.value, integer, true};
	if (bound.value == 0x1p63 && !bound.is_unsigned)
		return {bound.value, INT64_MIN, false, true};
	return bound;
}

Status read_integer_bound(const Place &place, JsonNumber *value)
{
	Status status = read_number(place, value);
	*value = as_integer_bound(*value);
	return status;
}

Status read_float_bound(const Place &place, JsonNumber *value)
{
	Status status = read_number(place, value);
	*value = {value->value, 0, false};
	return status;
}

Status read_microseconds(const Place &place, Instant *value)
{
	Status status = read_time(place, value);
	value->nanoseconds = 0;
	return status;
}

/* Whether integers and floats may disagree on the order of two bounds. */
bool share_a_double(JsonNumber a, JsonNumber b)
{
	return a.value == b.value && std::fabs(a.value) >= 0x1p53;
}

Status compile_untyped_numbers(const Place &place, Arena arena, Range<JsonNumber> *numbers, Test *test)
{
	Range<JsonNumber> inclusive = {};
	Status status = read_bounds(place, read_number, numbers, &inclusive);
	if ((numbers->has_low && inclusive.has_low && share_a_double(numbers->low, inclusive.low)) ||
		(numbers->has_high && inclusive.has_high && share_a_double(numbers->high, inclusive.high))) {
		test->other_numbers = new (arena.allocate<Range<JsonNumber>>(1)) Range<JsonNumber>(inclusive);
		inclusive.has_low &= !numbers->has_low || !share_a_double(numbers->low, inclusive.low);
		inclusive.has_high &= !numbers->has_high || !share_a_double(numbers->high, inclusive.high);
	}
	if (inclusive.has_low)
		narrow_low(inclusive.low, true, numbers);
	if (inclusive.has_high)
		narrow_high(inclusive.high, true, numbers);
	return status;
}

bool has_type(const SchemaField *field, FieldType type)
{
	return field != nullptr && field->type == type;
}

} /* namespace */

/* A range without bounds takes every number. */
Status compile_range(const Place &place, const SchemaField *field, Arena arena, Test *test)
{
	if (place.kind() != JsonKind::kObject)
		return place.refuse("A range is an object with gt, gte, lt or lte.");
	if (has_string_bound(place.value())) {
		auto *times = new_range<Instant>(arena);
		test->kind = TestKind::kDatetimeRange;
		test->times = times;
		return read_bounds(place, has_type(field, FieldType::kDatetime) ? read_microseconds : read_time, times, times);
	}
	auto *numbers = new_range<JsonNumber>(arena);
	test->kind = TestKind::kNumberRange;
	test->numbers = numbers;
	if (has_type(field, FieldType::kFloat))
		return read_bounds(place, read_float_bound, numbers, numbers);
	if (has_type(field, FieldType::kInteger) && field->range)
		return read_bounds(place, read_integer_bound, numbers, numbers);
	return compile_untyped_numbers(place, arena, numbers, test);
}

Status compile_count(const Place &place, Arena arena, const Range<int64_t> **range)
{
	if (place.kind() != JsonKind::kObject)
		return place.refuse("A count of values is an object with gt, gte, lt or lte.");
	auto *counts = new_range<int64_t>(arena);
	*range = counts;
	return read_bounds(place, read_count, counts, counts);
}

} /* namespace vecext::filter */
