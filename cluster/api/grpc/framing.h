/*
 * framing.h: how gRPC writes messages, timeouts and error texts into HTTP/2.
 */
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace vecext::api::grpc {

/* Before each message: a flag for compression, and its length in four bytes. */
inline constexpr size_t kPrefixBytes = 5;

struct Prefix {
	bool is_compressed = false;
	uint32_t length = 0;
};

/* `bytes` has at least kPrefixBytes. */
Prefix read_prefix(std::string_view bytes);

/* Of a message that is not compressed. */
std::string prefix_for(uint32_t length);

/* The header grpc-timeout, such as "250m". Unset for a malformed one, and for more than a year. */
std::optional<std::chrono::nanoseconds> read_timeout(std::string_view text);

/* The trailer grpc-message. A long text is cut, because clients refuse more than 8 kB of trailers. */
std::string status_message(std::string_view text);

} /* namespace vecext::api::grpc */
