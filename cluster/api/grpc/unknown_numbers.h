/*
 * unknown_numbers.h: finds the fields of a request that our messages do not define.
 */
#pragma once

#include <google/protobuf/message.h>

#include <string_view>

namespace vecext::api::grpc {

/* Notes each as "qdrant.HnswConfigDiff #11" in unknown_fields(). Payloads are data, and are not looked into. */
void note_unknown_numbers(const google::protobuf::Message &request, std::string_view method);

} /* namespace vecext::api::grpc */
