/*
 * http2_frames.h: a client's side of HTTP/2, frame by frame, for tests that must know what a server has seen.
 */
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "api/grpc/framing.h"

namespace vecext::http2 {

enum class Type : uint8_t { kData = 0, kHeaders = 1, kReset = 3, kSettings = 4, kPing = 6, kGoAway = 7 };

inline constexpr uint8_t kEndStream = 1, kAck = 1, kEndHeaders = 4;

struct Frame {
	Type type = Type::kData;
	uint8_t flags = 0;
	uint32_t stream = 0;
	std::string payload{};
};

inline std::string big_endian(size_t number, int bytes)
{
	std::string text;
	while (bytes-- > 0)
		text += static_cast<char>(number >> (8 * bytes));
	return text;
}

inline uint32_t number_in(std::string_view bytes)
{
	uint32_t number = 0;
	for (const char byte : bytes)
		number = number << 8 | static_cast<uint8_t>(byte);
	return number;
}

inline std::string bytes_of(const Frame &frame)
{
	return big_endian(frame.payload.size(), 3) + static_cast<char>(frame.type) + static_cast<char>(frame.flags) +
		   big_endian(frame.stream, 4) + frame.payload;
}

/* Removes the first frame from `bytes`, if it is whole. */
inline bool take_frame(std::string *bytes, Frame *frame)
{
	constexpr size_t kHeadBytes = 9;
	const std::string_view all = *bytes;
	const size_t length = number_in(all.substr(0, 3));
	if (all.size() < kHeadBytes + length)
		return false;
	*frame = {static_cast<Type>(all[3]), static_cast<uint8_t>(all[4]), number_in(all.substr(5, 4)),
			  std::string(all.substr(kHeadBytes, length))};
	bytes->erase(0, kHeadBytes + length);
	return true;
}

inline std::string greeting()
{
	return "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + bytes_of({Type::kSettings});
}

/* Both have fewer than 127 bytes. */
inline std::string header(const std::string &name, const std::string &value)
{
	return big_endian(name.size(), 2) + name + big_endian(value.size(), 1) + value;
}

inline std::string begin_call(uint32_t stream, const std::string &method, const std::string &more_headers = "")
{
	return bytes_of({Type::kHeaders, kEndHeaders, stream,
					 header(":method", "POST") + header(":scheme", "http") + header(":authority", "test") +
						 header(":path", method) + header("content-type", "application/grpc") + more_headers});
}

inline std::string message(uint32_t stream, const std::string &bytes, uint8_t flags = kEndStream)
{
	return bytes_of({Type::kData, flags, stream, api::grpc::prefix_for(static_cast<uint32_t>(bytes.size())) + bytes});
}

inline std::string cancel(uint32_t stream)
{
	constexpr size_t kCancel = 8;
	return bytes_of({Type::kReset, 0, stream, big_endian(kCancel, 4)});
}

} /* namespace vecext::http2 */
