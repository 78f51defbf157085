/*
 * multipart.cpp: see multipart.h.
 */
#include "api/http/multipart.h"

#include <algorithm>
#include <cctype>
#include <cstring>
#include <optional>

#include "model/error.h"
#include "model/text.h"

namespace vecext::api::http {

namespace {

constexpr uint64_t kScanBytes = 256 << 10, kMaxPartHeaderBytes = 16 << 10;
constexpr size_t kMaxBoundaryBytes = 200;
constexpr int kMaxParts = 100;

model::Error bad_form(const std::string &text)
{
	return {model::ErrorKind::kMalformed, "Multipart error: " + text};
}

/* Of a header's value such as `form-data; filename="a;b"; name=c`. */
std::optional<std::string> header_parameter(std::string_view value, std::string_view name)
{
	std::string key, text;
	bool is_quoted = false, has_key = false;
	for (size_t i = 0; i <= value.size(); i++) {
		if (i == value.size() || (value[i] == ';' && !is_quoted)) {
			if (has_key && model::lower_case(model::trimmed(key)) == name)
				return std::string(model::trimmed(text));
			key.clear();
			text.clear();
			has_key = false;
		} else if (value[i] == '"') {
			is_quoted = !is_quoted;
		} else if (value[i] == '=' && !has_key) {
			has_key = true;
		} else {
			i += is_quoted && value.substr(i, 2) == "\\\"" ? 1 : 0;
			(has_key ? text : key) += value[i];
		}
	}
	return std::nullopt;
}

uint64_t find_delimiter(const files::Bytes &body, uint64_t from, const std::string &delimiter)
{
	for (; body.size() - from >= delimiter.size(); from += kScanBytes) {
		const std::string block = files::text_at(body, from, kScanBytes + delimiter.size());
		if (const void *found = memmem(block.data(), block.size(), delimiter.data(), delimiter.size()))
			return from + static_cast<uint64_t>(static_cast<const char *>(found) - block.data());
		if (block.size() <= kScanBytes)
			break;
	}
	throw bad_form("the body ends before its last boundary");
}

bool names_field(std::string_view headers, std::string_view name)
{
	constexpr std::string_view field = "\r\ncontent-disposition:";
	const size_t at = model::lower_case(headers).find(field);
	if (at == std::string::npos)
		return false;
	const std::string_view value = headers.substr(at + field.size());
	return header_parameter(value.substr(0, value.find('\r')), "name") == name;
}

} /* namespace */

std::string boundary_of(std::string_view content_type)
{
	std::string boundary = header_parameter(content_type, "boundary").value_or("");
	if (!model::lower_case(content_type).starts_with("multipart/form-data") || boundary.empty() ||
		boundary.size() > kMaxBoundaryBytes)
		throw bad_form("the body must be multipart/form-data with a boundary, as curl -F NAME=@FILE sends it");
	return boundary;
}

files::BytesPtr form_field(const files::BytesPtr &body, std::string_view boundary, std::string_view name)
{
	const std::string first = "--" + std::string(boundary), delimiter = "\r\n" + first;
	uint64_t at = files::text_at(*body, 0, first.size()) == first
					  ? first.size()
					  : find_delimiter(*body, 0, delimiter) + delimiter.size();
	for (int part = 0; part < kMaxParts; part++) {
		const std::string head = files::text_at(*body, at, kMaxPartHeaderBytes);
		if (head.starts_with("--"))
			break;
		const size_t head_end = head.find("\r\n\r\n");
		if (head_end == std::string::npos)
			throw bad_form("the headers of a part do not end");
		const uint64_t begin = at + head_end + 4, end = find_delimiter(*body, begin, delimiter);
		if (names_field(std::string_view(head).substr(0, head_end), name))
			return files::slice_of(body, begin, end - begin);
		at = end + delimiter.size();
	}
	throw bad_form("the form has no field `" + std::string(name) + "`");
}

} /* namespace vecext::api::http */
