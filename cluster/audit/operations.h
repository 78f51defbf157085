/*
 * operations.h: the names by which the audit log knows a request, whichever API it came through.
 */
#pragma once

#include <string_view>

namespace vecext::audit {

/* Of a REST route, or of a gRPC method with an empty `http_method`. "" if it has no name. */
std::string_view operation_of(std::string_view http_method, std::string_view pattern, std::string_view body);

} /* namespace vecext::audit */
