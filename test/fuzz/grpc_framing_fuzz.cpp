/*
 * grpc_framing_fuzz.cpp: any bytes as a message's prefix, as a timeout and as an error text. Each
 * result is compared with a plain reading of gRPC's protocol.
 */
#include <arpa/inet.h>

#include <algorithm>

#include "api/grpc/framing.h"
#include "fuzz_target.h"

namespace {

using namespace vecext::api::grpc;
using vecext::fuzz::require;

void check_prefix(std::string_view bytes)
{
	uint32_t big_endian = 0;
	memcpy(&big_endian, bytes.data() + 1, sizeof(big_endian));
	const Prefix prefix = read_prefix(bytes);
	require(prefix.length == ntohl(big_endian) && prefix.is_compressed == (bytes[0] != 0), "a prefix is read");
	require(prefix_for(prefix.length) == '\0' + std::string(bytes.substr(1, 4)), "a prefix is written");
}

std::optional<std::chrono::nanoseconds> expected_timeout(std::string_view text)
{
	constexpr std::pair<char, long double> kUnits[] = {{'n', 1},   {'u', 1e3},  {'m', 1e6},
													   {'S', 1e9}, {'M', 60e9}, {'H', 3600e9}};
	if (text.size() < 2 || text.find_first_not_of("0123456789") != text.size() - 1)
		return std::nullopt;
	const long double count = strtold(std::string(text).c_str(), nullptr);
	for (const auto &[letter, length] : kUnits)
		if (letter == text.back() && count * length <= 365 * 24 * 3600e9L)
			return std::chrono::nanoseconds(static_cast<int64_t>(count * length));
	return std::nullopt;
}

std::string percent_decoded(const std::string &encoded)
{
	std::string text;
	for (size_t at = 0; at < encoded.size(); at += encoded[at] == '%' ? 3 : 1)
		text += encoded[at] == '%' ? static_cast<char>(std::stoi(encoded.substr(at + 1, 2), nullptr, 16)) : encoded[at];
	return text;
}

void check_status_message(std::string_view text)
{
	const std::string encoded = status_message(text), decoded = percent_decoded(encoded);
	require(std::all_of(encoded.begin(), encoded.end(), [](char c) { return c >= ' ' && c <= '~'; }) &&
				!encoded.starts_with(' ') && !encoded.ends_with(' '),
			"an error text is a valid value of a header");
	require(encoded.size() < 7500, "an error text leaves room for other trailers");
	if (decoded == text)
		return;
	require(encoded.size() >= 7000 && decoded.ends_with("..."), "only a long text is cut");
	require(text.starts_with(decoded.substr(0, decoded.size() - 3)), "a cut text keeps its beginning");
}

} /* namespace */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const std::string_view input(reinterpret_cast<const char *>(data), size);
	if (size >= kPrefixBytes)
		check_prefix(input);
	require(read_timeout(input) == expected_timeout(input), "a timeout is digits and a unit, up to a year");
	check_status_message(input);
	if (input.starts_with('%')) /* lets a short input reach the place of the cut */
		check_status_message(std::string(2330, '%').append(input));
	return 0;
}
