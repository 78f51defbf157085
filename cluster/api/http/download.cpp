/*
 * download.cpp: see download.h.
 */
#include "api/http/download.h"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <charconv>

namespace vecext::api::http {

namespace {

struct ByteRange {
	uint64_t begin, end; /* cannot be satisfied if begin >= end */
};

/* A number that is too large lies behind every file. */
std::optional<uint64_t> position_in(std::string_view digits)
{
	uint64_t number = UINT64_MAX;
	const char *end = std::from_chars(digits.data(), digits.data() + digits.size(), number).ptr;
	return !digits.empty() && end == digits.data() + digits.size() ? std::optional(number) : std::nullopt;
}

/* Unset for a header that is to be ignored. */
std::optional<ByteRange> range_in(std::string_view header, uint64_t size)
{
	constexpr std::string_view unit = "bytes=";
	const size_t dash = header.find('-');
	if (!header.starts_with(unit) || dash == std::string_view::npos)
		return std::nullopt;
	const std::string_view from = header.substr(unit.size(), dash - unit.size()), to = header.substr(dash + 1);
	const std::optional<uint64_t> first = position_in(from), last = position_in(to);
	if (from.empty() && last)
		return ByteRange{size - std::min(*last, size), size};
	if (first && to.empty())
		return ByteRange{*first, size};
	if (first && last && *first <= *last)
		return ByteRange{*first, *last < size ? *last + 1 : size};
	return std::nullopt;
}

/* RFC 6266. The plain name is for clients that do not know the encoded one. */
std::string attachment(const std::string &name)
{
	std::string plain, encoded;
	for (const unsigned char c : name) {
		const bool is_safe = std::isalnum(c) || c == '.' || c == '-' || c == '_';
		plain += is_safe ? static_cast<char>(c) : '_';
		encoded += is_safe ? std::string(1, static_cast<char>(c)) : fmt::format("%{:02X}", c);
	}
	return "attachment; filename=\"" + plain + "\"" + (plain == name ? "" : "; filename*=UTF-8''" + encoded);
}

} /* namespace */

Response stream_response(const std::string &name, std::shared_ptr<files::Source> source)
{
	Response response;
	response.content_type = "application/octet-stream";
	response.headers.emplace_back("Content-Disposition", attachment(name));
	response.source = std::move(source);
	return response;
}

Response download_response(const Request &request, const Download &download)
{
	const uint64_t size = download.bytes->size();
	const std::string tag = "\"" + download.version + "\"";
	const std::string_view condition = request.header("if-range");
	const std::optional<ByteRange> asked =
		condition.empty() || condition == tag ? range_in(request.header("range"), size) : std::nullopt;
	const ByteRange range = asked.value_or(ByteRange{0, size});
	if (asked && range.begin >= range.end) {
		Response refused;
		refused.status = 416;
		refused.headers.emplace_back("Content-Range", fmt::format("bytes */{}", size));
		return refused;
	}
	const uint64_t length = range.end - range.begin;
	Response response = stream_response(
		download.name, files::source_of(files::slice_of(download.bytes, range.begin, length), download.block_bytes));
	response.source_length = length;
	response.headers.emplace_back("Accept-Ranges", "bytes");
	response.headers.emplace_back("ETag", tag);
	if (asked) {
		response.status = 206;
		response.headers.emplace_back("Content-Range", fmt::format("bytes {}-{}/{}", range.begin, range.end - 1, size));
	}
	return response;
}

} /* namespace vecext::api::http */
