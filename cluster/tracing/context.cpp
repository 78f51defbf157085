/*
 * context.cpp: see context.h, and the W3C's recommendation "Trace Context".
 */
#include "tracing/context.h"

#include <algorithm>
#include <charconv>
#include <random>

namespace vecext::tracing {

namespace {

constexpr size_t kTraceparentBytes = 55, kMaxStateBytes = 512, kMaxStateMembers = 32, kMaxStatePartBytes = 256;
constexpr std::string_view kHexDigits = "0123456789abcdef";

std::string_view without_blanks(std::string_view text)
{
	const size_t first = text.find_first_not_of(" \t");
	return first == std::string_view::npos ? "" : text.substr(first, text.find_last_not_of(" \t") + 1 - first);
}

uint64_t hex_value(std::string_view digits)
{
	uint64_t value = 0;
	std::from_chars(digits.data(), digits.data() + digits.size(), value, 16);
	return value;
}

bool has_traceparent_form(std::string_view header)
{
	if (header.size() < kTraceparentBytes || header.starts_with("ff"))
		return false;
	for (size_t i = 0; i < kTraceparentBytes; i++) {
		const char c = header[i];
		const bool is_digit = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
		if (i == 2 || i == 35 || i == 52 ? c != '-' : !is_digit)
			return false;
	}
	return header.size() == kTraceparentBytes || (!header.starts_with("00") && header[kTraceparentBytes] == '-');
}

bool is_state_member(std::string_view member)
{
	const size_t equals = member.find('=');
	if (equals == 0 || equals > kMaxStatePartBytes)
		return false;
	const std::string_view key = member.substr(0, equals), value = member.substr(equals + 1);
	return key.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-*/@") == std::string_view::npos &&
		   std::string_view("_-*/@").find(key.front()) == std::string_view::npos && !value.empty() &&
		   value.size() <= kMaxStatePartBytes &&
		   std::ranges::all_of(value, [](char c) { return c >= ' ' && c <= '~' && c != '='; });
}

void write_hex(uint64_t value, char *out)
{
	for (int i = 15; i >= 0; i--, value >>= 4)
		out[i] = kHexDigits[value & 15];
}

/* Of the character that begins with a byte above 127; 0 if it is none. Table 3-7 of the Unicode standard. */
size_t character_bytes(std::string_view text)
{
	const auto byte = [&](size_t i) { return static_cast<unsigned char>(text[i]); };
	const unsigned first = byte(0);
	const size_t bytes = first < 0xc2 || first > 0xf4 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
	if (bytes == 0 || text.size() < bytes)
		return 0;
	const unsigned least = first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
	const unsigned most = first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
	for (size_t i = 2; i < bytes; i++)
		if ((byte(i) & 0xc0) != 0x80)
			return 0;
	return byte(1) >= least && byte(1) <= most ? bytes : 0;
}

} /* namespace */

Context parse_traceparent(std::string_view header)
{
	header = without_blanks(header);
	if (!has_traceparent_form(header))
		return {};
	const Context context{{hex_value(header.substr(3, 16)), hex_value(header.substr(19, 16))},
						  hex_value(header.substr(36, 16)),
						  (hex_value(header.substr(53, 2)) & 1) != 0};
	return context.trace && context.span != 0 ? context : Context();
}

std::string traceparent_of(const Context &context)
{
	return "00-" + hex_of(context.trace) + "-" + hex_of(context.span) + (context.is_sampled ? "-01" : "-00");
}

bool is_tracestate(std::string_view header)
{
	if (header.size() > kMaxStateBytes)
		return false;
	size_t members = 0;
	for (size_t start = 0; start < header.size();) {
		const size_t comma = std::min(header.find(',', start), header.size());
		const std::string_view member = without_blanks(header.substr(start, comma - start));
		if (!member.empty() && (++members > kMaxStateMembers || !is_state_member(member)))
			return false;
		start = comma + 1;
	}
	return members > 0;
}

std::string hex_of(TraceId id)
{
	std::string text(32, '0');
	write_hex(id.high, text.data());
	write_hex(id.low, text.data() + 16);
	return text;
}

std::string hex_of(SpanId id)
{
	std::string text(16, '0');
	write_hex(id, text.data());
	return text;
}

/* SplitMix64. */
uint64_t random_id()
{
	thread_local uint64_t state = [] {
		std::random_device device;
		return std::uniform_int_distribution<uint64_t>()(device);
	}();
	uint64_t mixed = state += 0x9e3779b97f4a7c15;
	mixed = (mixed ^ (mixed >> 30)) * 0xbf58476d1ce4e5b9;
	mixed = (mixed ^ (mixed >> 27)) * 0x94d049bb133111eb;
	return std::max<uint64_t>(mixed ^ (mixed >> 31), 1);
}

/* As in OpenTelemetry's consistent sampling: only the last 56 bits of an id are sure to be random. */
bool Sampler::takes(TraceId trace, const Context &caller) const
{
	if (caller.trace && (caller.is_sampled ? follows_sampled : follows_unsampled))
		return caller.is_sampled;
	constexpr uint64_t range = uint64_t(1) << 56;
	return trace.low % range >= static_cast<uint64_t>((1 - ratio) * static_cast<double>(range));
}

std::string valid_text(std::string_view bytes, size_t most)
{
	std::string text(bytes.substr(0, most));
	for (size_t i = 0; i < text.size();) {
		const size_t length = static_cast<unsigned char>(text[i]) < 0x80 ? 1 : character_bytes(bytes.substr(i));
		if (length == 0)
			text[i++] = '?';
		else if (i + length > text.size())
			text.resize(i);
		else
			i += length;
	}
	return text;
}

} /* namespace vecext::tracing */
