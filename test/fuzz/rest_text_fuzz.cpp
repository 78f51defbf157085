/*
 * rest_text_fuzz.cpp: the sidecar's scanners of text on any bytes: the place of a JSON error,
 * the escape of U+0000, addresses of peers, and typos in a configuration.
 */
#include "api/common/json_text.h"
#include "api/rest/json_reader.h"
#include "api/rest/json_syntax.h"
#include "config/typos.h"
#include "fuzz_target.h"
#include "model/error.h"
#include "model/peer_uri.h"
#include "postgres/nul_escape.h"

using namespace vecext;
using namespace vecext::fuzz;

namespace {

void check_syntax(const std::string &json)
{
	const bool has_error = api::rest::find_syntax_error(json, api::rest::kMaxJsonDepth).has_value();
	try {
		const api::rest::Body body(json);
		require(!has_error, "valid JSON has no error");
	} catch (const model::Error &) {
		require(has_error, "invalid JSON has an error with a place");
	}
}

std::string as_json(std::string_view text)
{
	std::string json;
	api::append_quoted(json, text);
	return json;
}

void check_escape(const std::string &text)
{
	const std::string stored = postgres::escape_text(text);
	require(stored.find('\0') == stored.npos, "no U+0000 is stored");
	require(postgres::unescape_text(stored) == text, "a text comes back as it was");
	require(postgres::escape_json(as_json(text)) == as_json(stored), "JSON is escaped as its strings are");
	require(postgres::unescape_json(as_json(stored)) == as_json(text), "JSON comes back as it was");
}

void check_peer_uri(const std::string &text)
{
	std::string normal;
	try {
		normal = model::parse_peer_uri(text, 1).text();
	} catch (const std::invalid_argument &) {
		return;
	}
	require(model::parse_peer_uri(normal, 2).text() == normal, "a normal address stays as it is");
}

} /* namespace */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const std::string text(data, data + size);
	check_syntax("[" + text);
	check_escape(text);
	check_peer_uri(text);
	for (const auto &typo : {config::find_invisible_typo(text), config::find_syntax_typo(text)})
		require(!typo || (typo->line >= 1 && typo->line <= size), "a typo is in a line of the text");
	return 0;
}
