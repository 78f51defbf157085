/*
 * rest_text_fuzz.cpp: the sidecar's scanners of text on any bytes: the place of a JSON error,
 * the escape of U+0000, addresses of peers, typos in a configuration, trace context, OpenTelemetry's
 * variables, and the short bodies of slow requests.
 */
#include <simdjson.h>

#include "api/common/short_body.h"
#include "api/rest/json_reader.h"
#include "api/rest/json_syntax.h"
#include "config/tracing.h"
#include "config/typos.h"
#include "fuzz_target.h"
#include "model/error.h"
#include "model/json_writer.h"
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
	model::JsonWriter json;
	json.text(text);
	return json.take();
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

void check_trace_context(const std::string &text)
{
	if (const tracing::Context context = tracing::parse_traceparent(text); context.trace)
		require(tracing::parse_traceparent(tracing::traceparent_of(context)) == context, "a context comes back");
	require(!tracing::is_tracestate(text) || simdjson::validate_utf8(text), "a state is valid text");
	const std::string valid = tracing::valid_text(text);
	require(simdjson::validate_utf8(valid) && simdjson::validate_utf8(tracing::valid_text(text, text.size() / 2)),
			"what is exported is UTF-8");
	require((valid == text) == simdjson::validate_utf8(text), "UTF-8 stays as it is");
}

void check_otel_variables(const std::string &text)
{
	const auto variables = [&](const std::string &name) {
		return name == "OTEL_TRACES_SAMPLER" ? "traceidratio" : name == "OTEL_TRACES_EXPORTER" ? "otlp" : text;
	};
	for (const char *endpoint : {"", "http://collector"}) {
		std::vector<std::string> warnings;
		const config::TracingSettings settings = config::tracing_settings(endpoint, variables, warnings);
		require(settings.url.empty() || config::is_http_url(settings.url), "spans go to an HTTP server");
		require(settings.sampler.ratio >= 0 && settings.sampler.ratio <= 1, "a ratio is from 0 to 1");
		require(settings.batch_spans >= 1 && settings.batch_spans <= settings.queue_spans, "a batch fits the queue");
		for (const std::string &header : settings.headers)
			require(header.find_first_of("\r\n") == header.npos, "a header is one line");
	}
}

void check_short_body(const std::string &json)
{
	const std::string shown = api::short_body(json);
	require(shown.size() <= 4 * api::kShownBodyBytes, "a short body is short");
	simdjson::dom::parser parser;
	if (json.size() < api::kShownBodyBytes && parser.parse(json).error() == simdjson::SUCCESS)
		require(shown != "null", "JSON stays JSON when it is shortened");
}

} /* namespace */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const std::string text(data, data + size);
	check_syntax("[" + text);
	check_escape(text);
	check_peer_uri(text);
	check_trace_context(text);
	check_otel_variables(text);
	check_short_body("[" + text);
	for (const auto &typo : {config::find_invisible_typo(text), config::find_syntax_typo(text)})
		require(!typo || (typo->line >= 1 && typo->line <= size), "a typo is in a line of the text");
	return 0;
}
