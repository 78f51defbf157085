/*
 * encode_usage.cpp: see encode_usage.h.
 */
#include "api/rest/encode_usage.h"

namespace vecext::api::rest {

void write_hardware_usage(model::JsonWriter &out, const model::HardwareUsage &usage)
{
	out.begin_object();
	out.unsigned_integer("cpu", usage.microseconds);
	out.unsigned_integer("payload_io_read", usage.payload_bytes_read);
	out.unsigned_integer("payload_io_write", usage.payload_bytes_written);
	out.unsigned_integer("payload_index_io_read", 0); /* not measured, but clients require both */
	out.unsigned_integer("payload_index_io_write", 0);
	out.unsigned_integer("vector_io_read", usage.vector_bytes_read);
	out.unsigned_integer("vector_io_write", usage.vector_bytes_written);
	out.end_object();
}

void write_request_usage(model::JsonWriter &out, const model::RequestUsage &usage)
{
	const std::optional<model::HardwareUsage> &hardware = usage.hardware();
	if (!hardware && usage.tokens().empty())
		return;
	out.begin_object("usage");
	if (hardware) {
		out.name("hardware");
		write_hardware_usage(out, *hardware);
	}
	if (!usage.tokens().empty()) {
		model::JsonWriter models = model::json_object();
		for (const auto &used : usage.tokens())
			models.raw(used.first, model::json_object().unsigned_integer("tokens", used.second).take_object());
		out.raw("inference", model::json_object().raw("models", models.take_object()).take_object());
	}
	out.end_object();
}

} /* namespace vecext::api::rest */
