/*
 * call_trace.cpp: see call_trace.h.
 *
 * Protobuf's own JSON printer would take longer for a large upsert than the upsert did. So a slow
 * request is written here, and only as far as it will be shown.
 */
#include "api/grpc/call_trace.h"

#include <fmt/core.h>

#include <cmath>
#include <map>

#include "api/common/short_body.h"
#include "model/json_writer.h"

namespace vecext::api::grpc {

namespace {

class RequestPrinter {
public:
	using Message = google::protobuf::Message;
	using Field = google::protobuf::FieldDescriptor;

	std::string print(const Message &request)
	{
		write_message(request);
		return short_body(out_.take());
	}

private:
	bool is_full() const { return out_.size() >= kShownBodyBytes; }

	/* A little more than is shown, so that short_body() marks the cut. */
	void write_name(std::string_view name) { out_.name(tracing::valid_text(name, kShownTextBytes + 4)); }
	void write_text(std::string_view text) { out_.text(tracing::valid_text(text, kShownTextBytes + 4)); }

	void write_message(const Message &message)
	{
		std::vector<const Field *> fields;
		message.GetReflection()->ListFields(message, &fields);
		out_.begin_object();
		for (const Field *field : fields) {
			if (is_full())
				break;
			write_name(field->name());
			if (field->is_map())
				write_map(message, field);
			else if (field->is_repeated())
				write_list(message, field);
			else
				write_value(message, field, -1);
		}
		out_.end_object();
	}

	/* Sorted, so that equal requests look equal. The values of Qdrant's options are messages, and
	 * short_body() hides only texts, so keys are hidden here. */
	void write_map(const Message &message, const Field *field)
	{
		const google::protobuf::Reflection &reflection = *message.GetReflection();
		const Field *key = field->message_type()->map_key();
		std::map<std::string, const Message *> entries;
		for (int i = 0; i < reflection.FieldSize(message, field); i++) {
			const Message &entry = reflection.GetRepeatedMessage(message, field, i);
			const bool is_text = key->cpp_type() == Field::CPPTYPE_STRING;
			entries[is_text ? entry.GetReflection()->GetString(entry, key) : std::to_string(i)] = &entry;
		}
		out_.begin_object();
		for (auto entry = entries.begin(); entry != entries.end() && !is_full(); ++entry) {
			write_name(entry->first);
			if (names_api_key(entry->first))
				write_text("...");
			else
				write_value(*entry->second, field->message_type()->map_value(), -1);
		}
		out_.end_object();
	}

	void write_list(const Message &message, const Field *field)
	{
		const int size = message.GetReflection()->FieldSize(message, field);
		const int shown = field->is_packable() ? std::min<int>(size, kShownNumbers) : size;
		out_.begin_array();
		for (int i = 0; i < shown && !is_full(); i++)
			write_value(message, field, i);
		out_.end_array();
	}

	template <class Number> void write_number(Number number)
	{
		out_.raw(std::isfinite(static_cast<double>(number)) ? fmt::format("{}", number) : "null");
	}

	/* `i` is negative for a field that is no list. */
	void write_value(const Message &m, const Field *f, int i)
	{
		const google::protobuf::Reflection &r = *m.GetReflection();
		switch (f->cpp_type()) {
		case Field::CPPTYPE_INT32:
			return write_number(i < 0 ? r.GetInt32(m, f) : r.GetRepeatedInt32(m, f, i));
		case Field::CPPTYPE_INT64:
			return write_number(i < 0 ? r.GetInt64(m, f) : r.GetRepeatedInt64(m, f, i));
		case Field::CPPTYPE_UINT32:
			return write_number(i < 0 ? r.GetUInt32(m, f) : r.GetRepeatedUInt32(m, f, i));
		case Field::CPPTYPE_UINT64:
			return write_number(i < 0 ? r.GetUInt64(m, f) : r.GetRepeatedUInt64(m, f, i));
		case Field::CPPTYPE_DOUBLE:
			return write_number(i < 0 ? r.GetDouble(m, f) : r.GetRepeatedDouble(m, f, i));
		case Field::CPPTYPE_FLOAT:
			return write_number(i < 0 ? r.GetFloat(m, f) : r.GetRepeatedFloat(m, f, i));
		case Field::CPPTYPE_BOOL:
			return write_number(i < 0 ? r.GetBool(m, f) : r.GetRepeatedBool(m, f, i));
		case Field::CPPTYPE_ENUM:
			return write_text((i < 0 ? r.GetEnum(m, f) : r.GetRepeatedEnum(m, f, i))->name());
		case Field::CPPTYPE_STRING:
			return write_text(i < 0 ? r.GetString(m, f) : r.GetRepeatedString(m, f, i));
		case Field::CPPTYPE_MESSAGE:
			return write_message(i < 0 ? r.GetMessage(m, f) : r.GetRepeatedMessage(m, f, i));
		}
	}

	model::JsonWriter out_;
};

std::string_view profiled_kind_of(std::string_view method)
{
	constexpr std::string_view points = "/qdrant.Points/";
	const std::string_view name = method.starts_with(points) ? method.substr(points.size()) : "";
	if (name.empty() || name.ends_with("FieldIndex") || name.ends_with("VectorName"))
		return "";
	constexpr std::pair<const char *, const char *> reads[] = {
		{"Get", "retrieve"}, {"Scroll", "scroll"}, {"Count", "count"},     {"Facet", "facet"},
		{"Query", "query"},  {"Search", "query"},  {"Recommend", "query"}, {"Discover", "query"},
	};
	for (const auto &read : reads)
		if (name.starts_with(read.first))
			return read.second;
	return "points-update";
}

} /* namespace */

void finish_trace(tracing::Trace &trace, std::string_view method, GrpcCode code, std::string_view collection,
				  const google::protobuf::Message *request)
{
	const bool is_stranger = !request && (code == GrpcCode::kUnauthenticated || code == GrpcCode::kPermissionDenied);
	if (is_stranger || method.starts_with("/grpc.health.") || method.ends_with("/HealthCheck"))
		return;
	const tracing::SpanRef root = trace.root();
	const size_t slash = method.rfind('/');
	trace.recorder().rename(root.index, method.substr(1));
	root.set_text(tracing::kRpcSystem, "grpc");
	root.set_text(tracing::kRpcService, method.substr(1, slash - 1));
	root.set_text(tracing::kRpcMethod, method.substr(slash + 1));
	root.set_number(tracing::kRpcStatus, static_cast<int64_t>(code));
	if (!collection.empty())
		root.set_text(tracing::kDbCollection, collection);
	/* A mistake of the client is not listed, but a call that it did not wait for is. */
	const bool is_listed = request && (code == GrpcCode::kOk || code == GrpcCode::kDeadlineExceeded ||
									   code == GrpcCode::kCancelled || trace.recorder().has_failed());
	trace.finish([&method, shown = is_listed ? request : nullptr] {
		const std::string_view kind = shown ? profiled_kind_of(method) : "";
		return tracing::Description{kind, kind.empty() ? "" : RequestPrinter().print(*shown)};
	});
}

} /* namespace vecext::api::grpc */
