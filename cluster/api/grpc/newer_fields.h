/*
 * newer_fields.h: fields that newer clients send and that our messages do not define.
 *
 * Protobuf drops them silently. The decoders refuse those whose loss would change answers.
 */
#pragma once

#include <google/protobuf/message.h>
#include <google/protobuf/unknown_field_set.h>

namespace vecext::api::grpc {

/* Whether the message has the unknown field of this number, with a value other than false or 0. */
inline bool sets_newer_field(const google::protobuf::Message &message, int number)
{
	const auto &fields = message.GetReflection()->GetUnknownFields(message);
	for (int i = fields.field_count(); i-- > 0;) /* the last one counts */
		if (const auto &field = fields.field(i); field.number() == number)
			return field.type() != google::protobuf::UnknownField::TYPE_VARINT || field.varint() != 0;
	return false;
}

} /* namespace vecext::api::grpc */
