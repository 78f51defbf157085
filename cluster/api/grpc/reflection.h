/*
 * reflection.h: grpc.reflection.v1, by which tools learn which services a server has,
 * and their definitions, from the generated code that is linked in. The version before
 * it, v1alpha, has the same messages.
 */
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace vecext::api::grpc {

/* Of either version. Its calls are streams, and need no key. */
bool is_reflection(std::string_view method);

/* The response to one request of such a stream, both as bytes. `services`: the API's, by their full names. */
std::string answer_reflection(const std::vector<std::string> &services, const std::string &request);

} /* namespace vecext::api::grpc */
