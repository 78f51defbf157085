/*
 * payload_values.cpp: SQL functions that list the values of a payload's field.
 *
 * Paths are parsed once per row; they are short. All memory is the function call's.
 */
#include <algorithm>
#include <charconv>

#include "pg/compat.h"

extern "C" {
#include "catalog/pg_type.h"
#include "common/shortest_dec.h"
#include "utils/array.h"
#include "utils/builtins.h"
}

#include "payload/compiled_filter.h"
#include "payload/jsonb_view.h"
#include "pg/arena.h"
#include "pg/error.h"

using namespace vecext;
using filter::FieldType;
using filter::FieldValue;

namespace {

/* The first two arguments of each function. */
struct Field {
	payload::JsonbView payload;
	filter::PayloadPath path;
};

Field field_of(FunctionCallInfo fcinfo)
{
	const Arena arena = pg::context_arena(CurrentMemoryContext);
	return {payload::JsonbView(payload::detoasted_payload(PG_GETARG_DATUM(0))),
			pg::value_or_raise(filter::parse_path(payload::view_of(PG_GETARG_TEXT_PP(1)), arena))};
}

template <class T> ArenaVector<T> empty_list()
{
	ArenaVector<T> list;
	list.init(pg::context_arena(CurrentMemoryContext), 4);
	return list;
}

template <class T> ArenaVector<T> indexed_values(const Field &field, FieldType type, T FieldValue::*member)
{
	ArenaVector<T> values = empty_list<T>();
	filter::any_indexed_value(type, field.path, field.payload, [&](const FieldValue &value) {
		values.push_back(value.*member);
		return false;
	});
	return values;
}

template <class T> ArenaVector<T> distinct(ArenaVector<T> values)
{
	std::sort(values.begin(), values.end());
	values.resize(static_cast<uint32_t>(std::unique(values.begin(), values.end()) - values.begin()));
	return values;
}

/* Of int64_t or double. */
template <class T> Datum array_of(const ArenaVector<T> &values)
{
	constexpr bool kFloats = std::is_same_v<T, double>;
	auto *datums = static_cast<Datum *>(palloc(sizeof(Datum) * values.size()));
	for (uint32_t i = 0; i < values.size(); i++) {
		if constexpr (kFloats)
			datums[i] = Float8GetDatum(values[i]);
		else
			datums[i] = Int64GetDatum(values[i]);
	}
	return PointerGetDatum(construct_array(datums, static_cast<int>(values.size()), kFloats ? FLOAT8OID : INT8OID, 8,
										   FLOAT8PASSBYVAL, TYPALIGN_DOUBLE));
}

/* The text of an integer has no point. A float equals the shortest text of its double, so both sort alike. */
bool is_plain_number(FieldType type, Numeric number)
{
	if (type == FieldType::kInteger) {
		const std::string_view text = DatumGetCString(DirectFunctionCall1(numeric_out, NumericGetDatum(number)));
		int64_t integer = 0;
		const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), integer);
		return error == std::errc() && end == text.data() + text.size();
	}
	if (type != FieldType::kFloat)
		return false;
	const Datum rounded = DirectFunctionCall1(numeric_float8_no_overflow, NumericGetDatum(number));
	char shortest[DOUBLE_SHORTEST_DECIMAL_LEN];
	double_to_shortest_decimal_buf(DatumGetFloat8(rounded), shortest);
	const Datum back =
		DirectFunctionCall3(numeric_in, CStringGetDatum(shortest), ObjectIdGetDatum(InvalidOid), Int32GetDatum(-1));
	return DatumGetBool(DirectFunctionCall2(numeric_eq, back, NumericGetDatum(number)));
}

/* A datetime begins with YYYY-MM-DD, which every DateStyle reads alike, and which sorts as a text. */
bool is_plain_string(FieldType type, std::string_view text)
{
	constexpr std::string_view kDate = "0000-00-00";
	const auto fits = [](char letter, char wanted) {
		return wanted == '-' ? letter == '-' : letter >= '0' && letter <= '9';
	};
	FieldValue value;
	if (type == FieldType::kDatetime)
		return std::ranges::equal(text.substr(0, kDate.size()), kDate, fits) &&
			   filter::read_datetime(text, &value.integer);
	return type == FieldType::kUuid ? filter::read_uuid(text, value.uuid.data()) : type == FieldType::kKeyword;
}

} /* namespace */

/* Only those written as integers, like a match on a field without a type. */
VECEXT_FUNCTION(vecext_payload_integers)
{
	const Field field = field_of(fcinfo);
	ArenaVector<int64_t> values = empty_list<int64_t>();
	filter::any_item(field.path, field.payload, [&](const payload::JsonbView &item) {
		if (item.kind() == filter::JsonKind::kNumber && item.number().is_integer)
			values.push_back(item.number().integer);
		return false;
	});
	return array_of(values);
}

VECEXT_FUNCTION(vecext_payload_floats)
{
	return array_of(indexed_values(field_of(fcinfo), FieldType::kFloat, &FieldValue::number));
}

VECEXT_FUNCTION(vecext_payload_datetimes)
{
	return array_of(indexed_values(field_of(fcinfo), FieldType::kDatetime, &FieldValue::integer));
}

VECEXT_FUNCTION(vecext_payload_distinct_integers)
{
	return array_of(distinct(indexed_values(field_of(fcinfo), FieldType::kInteger, &FieldValue::integer)));
}

VECEXT_FUNCTION(vecext_payload_distinct_floats)
{
	return array_of(distinct(indexed_values(field_of(fcinfo), FieldType::kFloat, &FieldValue::number)));
}

VECEXT_FUNCTION(vecext_payload_distinct_datetimes)
{
	return array_of(distinct(indexed_values(field_of(fcinfo), FieldType::kDatetime, &FieldValue::integer)));
}

/* payload_is_plain(value, type) */
VECEXT_FUNCTION(vecext_payload_is_plain)
{
	const FieldType type = payload::read_field_type(PG_GETARG_TEXT_PP(1));
	Jsonb *value = PG_GETARG_JSONB_P(0);
	JsonbValue scalar;
	if (!JsonbExtractScalar(&value->root, &scalar))
		PG_RETURN_BOOL(false);
	if (scalar.type == jbvNumeric)
		PG_RETURN_BOOL(is_plain_number(type, scalar.val.numeric));
	if (scalar.type == jbvString)
		PG_RETURN_BOOL(is_plain_string(type, {scalar.val.string.val, static_cast<size_t>(scalar.val.string.len)}));
	PG_RETURN_BOOL(scalar.type == jbvNull || type == FieldType::kBool);
}

/* payload_has_value(payload, path, type) */
VECEXT_FUNCTION(vecext_payload_has_value)
{
	const Field field = field_of(fcinfo);
	const FieldType type = payload::read_field_type(PG_GETARG_TEXT_PP(2));
	PG_RETURN_BOOL(filter::any_indexed_value(type, field.path, field.payload, [](const FieldValue &) { return true; }));
}
