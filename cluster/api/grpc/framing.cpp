/*
 * framing.cpp: see framing.h.
 */
#include "api/grpc/framing.h"

#include <charconv>

namespace vecext::api::grpc {

Prefix read_prefix(std::string_view bytes)
{
	Prefix prefix{bytes[0] != 0, 0};
	for (const char byte : bytes.substr(1, kPrefixBytes - 1))
		prefix.length = prefix.length << 8 | static_cast<unsigned char>(byte);
	return prefix;
}

std::string prefix_for(uint32_t length)
{
	const auto byte = [length](int shift) { return static_cast<char>(length >> shift); };
	return {0, byte(24), byte(16), byte(8), byte(0)};
}

std::optional<std::chrono::nanoseconds> read_timeout(std::string_view text)
{
	using namespace std::chrono_literals;
	constexpr std::string_view kUnits = "numSMH";
	constexpr std::chrono::nanoseconds kLengths[] = {1ns, 1us, 1ms, 1s, 1min, 1h}, kYear = 24h * 365;
	const size_t unit = text.empty() ? std::string_view::npos : kUnits.find(text.back());
	if (unit == std::string_view::npos)
		return std::nullopt;
	int64_t count = 0;
	const std::from_chars_result read = std::from_chars(text.data(), &text.back(), count);
	if (read.ec != std::errc() || read.ptr != &text.back() || text[0] == '-' || count > kYear / kLengths[unit])
		return std::nullopt;
	return count * kLengths[unit];
}

std::string status_message(std::string_view text)
{
	constexpr size_t kLongest = 7000, kLongestCharacter = 12;
	constexpr char kHex[] = "0123456789ABCDEF";
	std::string encoded;
	for (size_t i = 0; i < text.size(); i++) {
		const auto byte = static_cast<unsigned char>(text[i]);
		const bool continues_character = (byte & 0xc0) == 0x80;
		if (encoded.size() >= kLongest + (continues_character ? kLongestCharacter : 0))
			return encoded + "...";
		const bool is_inner_space = byte == ' ' && i > 0 && i + 1 < text.size(); /* HTTP/2 allows no others */
		if (is_inner_space || (byte > ' ' && byte <= '~' && byte != '%'))
			encoded.push_back(text[i]);
		else
			encoded += {'%', kHex[byte >> 4], kHex[byte & 15]};
	}
	return encoded;
}

} /* namespace vecext::api::grpc */
