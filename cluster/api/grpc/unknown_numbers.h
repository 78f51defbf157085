/*
 * unknown_numbers.h: finds the fields of a request that our messages do not define.
 *
 * It reads the tags of the request's bytes. Protobuf's reflection would ask for every field that
 * could be there, which takes longer than parsing a search.
 */
#pragma once

#include <google/protobuf/descriptor.h>

#include <functional>
#include <string>
#include <string_view>

namespace vecext::api::grpc {

/* The field numbers of a message type and of the types in it. */
struct KnownNumbers;

/* Thread-safe. The result is never freed. */
const KnownNumbers &known_numbers(const google::protobuf::Descriptor &type);

/* Calls `found` with a name such as "qdrant.HnswConfigDiff #11" for each. Payloads are data, and are not
 * looked into. `message` must have been parsed before, because that limits its depth. */
void find_unknown_numbers(const KnownNumbers &known, std::string_view message,
						  const std::function<void(const std::string &)> &found);

} /* namespace vecext::api::grpc */
