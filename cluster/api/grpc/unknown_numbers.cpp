/*
 * unknown_numbers.cpp: see unknown_numbers.h.
 */
#include "api/grpc/unknown_numbers.h"

#include <google/protobuf/unknown_field_set.h>

#include <unordered_map>
#include <vector>

#include "api/common/unknown_fields.h"
#include "api/grpc/messages.h"

namespace vecext::api::grpc {

namespace {

using MessageFields = std::vector<const google::protobuf::FieldDescriptor *>;

/* Reflection would copy a map before it shows it, here with all its payloads or vectors. */
bool holds_bulk(const google::protobuf::FieldDescriptor &field)
{
	if (!field.is_map())
		return field.message_type() == pb::Value::descriptor();
	const google::protobuf::Descriptor *value = field.message_type()->map_value()->message_type();
	return !value || value == pb::Value::descriptor() || value == pb::Vector::descriptor();
}

const MessageFields &fields_to_enter(const google::protobuf::Descriptor &type)
{
	thread_local std::unordered_map<const google::protobuf::Descriptor *, MessageFields> known;
	const auto [place, is_new] = known.try_emplace(&type);
	for (int i = 0; is_new && i < type.field_count(); i++)
		if (type.field(i)->message_type() && !holds_bulk(*type.field(i)))
			place->second.push_back(type.field(i));
	return place->second;
}

void note_numbers_below(const google::protobuf::Message &message, const google::protobuf::FieldDescriptor *field,
						std::string_view method)
{
	const google::protobuf::Reflection &values = *message.GetReflection();
	if (field->is_repeated()) {
		for (int i = 0, size = values.FieldSize(message, field); i < size; i++)
			note_unknown_numbers(values.GetRepeatedMessage(message, field, i), method);
	} else if (values.HasField(message, field)) {
		note_unknown_numbers(values.GetMessage(message, field), method);
	}
}

} /* namespace */

void note_unknown_numbers(const google::protobuf::Message &request, std::string_view method)
{
	const google::protobuf::Descriptor &type = *request.GetDescriptor();
	const google::protobuf::UnknownFieldSet &unknown = request.GetReflection()->GetUnknownFields(request);
	for (int i = 0; i < unknown.field_count(); i++)
		unknown_fields().note(type.full_name() + " #" + std::to_string(unknown.field(i).number()), method);
	for (const google::protobuf::FieldDescriptor *field : fields_to_enter(type))
		note_numbers_below(request, field, method);
	if (&type == pb::NamedVectors::descriptor())
		for (const auto &named : static_cast<const pb::NamedVectors &>(request).vectors())
			note_unknown_numbers(named.second, method);
}

} /* namespace vecext::api::grpc */
