/*
 * short_body.h: the body of a request as /profiler/slow_requests shows it.
 */
#pragma once

#include <string>
#include <string_view>

namespace vecext::api {

inline constexpr size_t kShownNumbers = 4, kShownTextBytes = 256, kShownBodyBytes = 4096;

/* Takes any bytes and returns JSON: "null" if what it has read is no JSON. A list of numbers keeps
 * its first kShownNumbers, a text about kShownTextBytes, and a member named like an API key loses its
 * value. After about kShownBodyBytes it stops reading and closes what is open. */
std::string short_body(std::string_view json);

bool names_api_key(std::string_view name); /* such as "openai-api-key" */

} /* namespace vecext::api */
