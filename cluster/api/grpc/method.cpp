/*
 * method.cpp: bytes to messages.
 */
#include "api/grpc/method.h"

#include <google/protobuf/io/coded_stream.h>

#include "model/error.h"
#include "model/names.h"
#include "tracing/span.h"

namespace vecext::api::grpc {

namespace {

/* Deepest nesting of messages; a level of a payload takes three. */
constexpr int kMaxDepth = 3 * 256;

} /* namespace */

void parse(google::protobuf::Message &message, std::string_view bytes)
{
	const tracing::Span span("decode");
	google::protobuf::io::CodedInputStream coded(reinterpret_cast<const uint8_t *>(bytes.data()),
												 static_cast<int>(bytes.size()));
	coded.SetRecursionLimit(kMaxDepth);
	/* No field is required. The full check would refuse a map entry that leaves out its empty value,
	 * as Rust's clients do, in messages that are read by reflection. */
	if (!message.ParsePartialFromCodedStream(&coded) || !coded.ConsumedEntireMessage())
		throw model::Error(model::ErrorKind::kMalformed,
						   "Format error in body: not a valid message of type " + message.GetTypeName());
}

void check_collection_name(std::string_view name)
{
	if (const auto problem = model::asked_name_problem(name))
		throw model::Error(model::ErrorKind::kValidation,
						   "Validation error in body: [collection_name: " + *problem + "]");
}

} /* namespace vecext::api::grpc */
