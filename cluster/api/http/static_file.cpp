/*
 * static_file.cpp: see static_file.h.
 */
#include "api/http/static_file.h"

#include <algorithm>
#include <cctype>

#include "model/text.h"

namespace vecext::api::http {

namespace {

/* A smaller file is sent as a body, which the server may compress. A larger one goes out in such blocks. */
constexpr size_t kStaticBlockBytes = 1 << 20;

constexpr std::pair<std::string_view, std::string_view> kMediaTypes[] = {
	{"html", "text/html; charset=utf-8"},
	{"htm", "text/html; charset=utf-8"},
	{"js", "text/javascript; charset=utf-8"},
	{"mjs", "text/javascript; charset=utf-8"},
	{"css", "text/css; charset=utf-8"},
	{"txt", "text/plain; charset=utf-8"},
	{"md", "text/plain; charset=utf-8"},
	{"", "text/plain; charset=utf-8"}, /* LICENSES, for example */
	{"json", "application/json"},
	{"map", "application/json"},
	{"webmanifest", "application/manifest+json"},
	{"wasm", "application/wasm"},
	{"xml", "application/xml"},
	{"pdf", "application/pdf"},
	{"svg", "image/svg+xml"},
	{"png", "image/png"},
	{"jpg", "image/jpeg"},
	{"jpeg", "image/jpeg"},
	{"gif", "image/gif"},
	{"webp", "image/webp"},
	{"avif", "image/avif"},
	{"ico", "image/x-icon"},
	{"woff", "font/woff"},
	{"woff2", "font/woff2"},
	{"ttf", "font/ttf"},
	{"otf", "font/otf"},
};

std::string_view media_type_of(std::string_view name)
{
	const size_t mark = name.find_last_of("./");
	const std::string extension =
		model::lower_case(mark != std::string_view::npos && name[mark] == '.' ? name.substr(mark + 1) : "");
	for (const auto &known : kMediaTypes)
		if (known.first == extension)
			return known.second;
	return "application/octet-stream";
}

/* The quotes keep one tag from matching a part of another. */
bool is_cached(const Request &request, const std::string &tag)
{
	const std::string_view known = request.header("if-none-match");
	return known == "*" || known.find(tag) != std::string_view::npos;
}

std::string plain_text_of(const StaticFile &file)
{
	std::string text = files::text_at(*file.bytes, 0, file.bytes->size());
	if (file.coding == Coding::kIdentity)
		return text;
	std::string plain;
	if (decompress(text, file.coding, UINT64_MAX, plain) != Inflate::kDone)
		throw model::internal(file.name + " is damaged");
	return plain;
}

} /* namespace */

Response static_file_response(const Request &request, const StaticFile &file)
{
	Response response;
	const std::string tag = "\"" + file.version + "\"";
	/* The tag is weak, because it stands for all codings of the file. */
	response.headers = {{"ETag", "W/" + tag}, {"Cache-Control", "no-cache"}};
	if (is_cached(request, tag)) {
		response.status = 304;
		return response;
	}
	response.content_type = media_type_of(file.name);
	const bool is_coded = file.coding != Coding::kIdentity;
	const bool goes_as_it_is = is_coded ? preferred_coding(request.header("accept-encoding")) == file.coding
										: file.bytes->size() > kStaticBlockBytes;
	if (!goes_as_it_is) {
		response.body = plain_text_of(file);
		return response;
	}
	if (is_coded) {
		response.headers.emplace_back("Content-Encoding", file.coding == Coding::kGzip ? "gzip" : "deflate");
		response.headers.emplace_back("Vary", "accept-encoding");
	}
	response.source = files::source_of(file.bytes, kStaticBlockBytes);
	response.source_length = file.bytes->size();
	return response;
}

} /* namespace vecext::api::http */
