/*
 * decode_payload.cpp: values to JSON text that jsonb keeps as it is: integers stay
 * integers, floats floats.
 */
#include <cmath>

#include "api/grpc/decode.h"
#include "api/common/json_text.h"

namespace vecext::api::grpc {

namespace {

void append_value(std::string &out, const pb::Value &value);

void append_object(std::string &out, const PayloadMap &fields)
{
	out.push_back('{');
	bool is_first = true;
	for (const auto &[key, value] : fields) {
		if (!is_first)
			out.push_back(',');
		is_first = false;
		append_quoted(out, key);
		out.push_back(':');
		append_value(out, value);
	}
	out.push_back('}');
}

void append_list(std::string &out, const pb::ListValue &list)
{
	out.push_back('[');
	for (int i = 0; i < list.values_size(); i++) {
		if (i > 0)
			out.push_back(',');
		append_value(out, list.values(i));
	}
	out.push_back(']');
}

void append_value(std::string &out, const pb::Value &value)
{
	switch (value.kind_case()) {
	case pb::Value::kDoubleValue:
		if (!std::isfinite(value.double_value()))
			unconvertible("cannot convert to json number");
		append_payload_float(out, value.double_value());
		return;
	case pb::Value::kIntegerValue:
		out.append(std::to_string(value.integer_value()));
		return;
	case pb::Value::kStringValue:
		append_quoted(out, value.string_value());
		return;
	case pb::Value::kBoolValue:
		out.append(value.bool_value() ? "true" : "false");
		return;
	case pb::Value::kStructValue:
		append_object(out, value.struct_value().fields());
		return;
	case pb::Value::kListValue:
		append_list(out, value.list_value());
		return;
	case pb::Value::kNullValue:
	case pb::Value::KIND_NOT_SET:
		out.append("null");
	}
}

} /* namespace */

model::Payload decode_payload(const PayloadMap &payload, const Place &)
{
	std::string text;
	append_object(text, payload);
	return text;
}

model::JsonText decode_json(const pb::Value &value, const Place &)
{
	std::string text;
	append_value(text, value);
	return text;
}

} /* namespace vecext::api::grpc */
