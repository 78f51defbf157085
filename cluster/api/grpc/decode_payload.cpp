/*
 * decode_payload.cpp: values to JSON text that jsonb keeps as it is: integers stay
 * integers, floats floats.
 */
#include <cmath>

#include "api/common/input_memory.h"
#include "api/grpc/decode.h"
#include "model/json_writer.h"

namespace vecext::api::grpc {

namespace {

void append_value(model::JsonWriter &out, const pb::Value &value);

void append_object(model::JsonWriter &out, const PayloadMap &fields)
{
	out.begin_object();
	for (const auto &[key, value] : fields) {
		out.name(key);
		append_value(out, value);
	}
	out.end_object();
}

void append_value(model::JsonWriter &out, const pb::Value &value)
{
	switch (value.kind_case()) {
	case pb::Value::kDoubleValue:
		if (!std::isfinite(value.double_value()))
			unconvertible("cannot convert to json number");
		write_charged_float(value.double_value(), out);
		return;
	case pb::Value::kIntegerValue:
		out.integer(value.integer_value());
		return;
	case pb::Value::kStringValue:
		out.text(value.string_value());
		return;
	case pb::Value::kBoolValue:
		out.boolean(value.bool_value());
		return;
	case pb::Value::kStructValue:
		append_object(out, value.struct_value().fields());
		return;
	case pb::Value::kListValue:
		out.array(value.list_value().values(), append_value);
		return;
	case pb::Value::kNullValue:
	case pb::Value::KIND_NOT_SET:
		out.null();
	}
}

} /* namespace */

model::Payload decode_payload(const PayloadMap &payload, const Place &)
{
	model::JsonWriter text;
	append_object(text, payload);
	return charged_json(text);
}

model::JsonText decode_json(const pb::Value &value, const Place &)
{
	model::JsonWriter text;
	append_value(text, value);
	return charged_json(text);
}

} /* namespace vecext::api::grpc */
