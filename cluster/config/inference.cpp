/*
 * inference.cpp: see inference.h.
 */
#include "config/inference.h"

#include <algorithm>
#include <set>

#include "config/tracing.h"
#include "model/text.h"

namespace vecext::config {

namespace {

constexpr uint64_t kLargestInferenceBatch = 2048; /* OpenAI's limit */

/* Providers publish a base URL, but people also paste the whole one. */
std::string embeddings_url(const std::string &given)
{
	const size_t query = std::min(given.find('?'), given.size());
	std::string url = given.substr(0, query);
	url.erase(url.find_last_not_of('/') + 1);
	const bool is_whole = url.ends_with("/embeddings") && !url.ends_with("//embeddings");
	return url + (is_whole ? "" : "/embeddings") + given.substr(query);
}

/* A secret that comes from a file often ends with a newline. */
std::string read_service_key(const Reader &reader, const std::string &key)
{
	std::string given;
	reader.read(key, given);
	const std::string_view secret = model::trimmed(given, " \t\r\n");
	if (std::ranges::any_of(secret, [](unsigned char c) { return std::iscntrl(c); }))
		throw ConfigError(key + " has a control character");
	return std::string(secret);
}

/* A model's name may have dots, so only the last one ends it. */
std::set<std::string> model_sections(const Layers &layers)
{
	constexpr std::string_view kStart = "inference.models.";
	std::set<std::string> sections;
	for (const auto &entry : layers.values())
		if (entry.first.starts_with(kStart)) {
			const std::string below = entry.first.substr(kStart.size());
			sections.insert(below.substr(0, below.rfind('.')));
		}
	return sections;
}

InferenceModel read_inference_model(const Reader &reader, const std::string &section, uint32_t batch_size)
{
	const std::string at = "inference.models." + section + ".";
	InferenceModel out;
	std::optional<std::string> name, remote_name;
	reader.read(at + "name", name);
	reader.read(at + "model", remote_name);
	out.name = name.value_or(section);
	out.remote_name = remote_name.value_or(out.name);
	reader.read(at + "url", out.url);
	if (!is_http_url(out.url))
		throw ConfigError(at + "url must be an http or https URL, such as http://localhost:8080/v1");
	out.url = embeddings_url(out.url);
	out.api_key = read_service_key(reader, at + "api_key");
	reader.read(at + "dimensions", out.dimensions, 1, 65536);
	reader.read(at + "query_prefix", out.query_prefix);
	reader.read(at + "document_prefix", out.document_prefix);
	out.batch_size = batch_size;
	reader.read(at + "batch_size", out.batch_size, 1, kLargestInferenceBatch);
	return out;
}

} /* namespace */

void read_inference(Layers &layers, InferenceSettings &out)
{
	const Reader reader(layers);
	std::optional<std::string> address;
	reader.read("inference.address", address);
	if (address && !is_http_url(*address))
		throw ConfigError("inference.address must be an http or https URL");
	out.address = address.value_or("");
	out.token = read_service_key(reader, "inference.token");
	std::optional<uint32_t> seconds;
	reader.read("inference.timeout", seconds, 0, 86400);
	if (const uint32_t given = seconds.value_or(0))
		out.timeout = std::chrono::seconds(given);
	reader.read("inference.retries", out.retries, 0, 10);
	reader.read("inference.batch_size", out.batch_size, 1, kLargestInferenceBatch);

	std::set<std::string> taken{"bm25", "qdrant/bm25"};
	for (const std::string &section : model_sections(layers)) {
		const InferenceModel &added = out.models.emplace_back(read_inference_model(reader, section, out.batch_size));
		if (!taken.insert(model::lower_case(added.name)).second)
			throw ConfigError("inference.models." + section + ": another model already has the name " + added.name);
	}
	if (out.models.empty())
		layers.has_section("inference.models"); /* accepts null, and refuses a list */
}

} /* namespace vecext::config */
