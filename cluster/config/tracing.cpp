/*
 * tracing.cpp: see tracing.h, and OpenTelemetry's "Environment Variable Specification".
 */
#include "config/tracing.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstdlib>

#include "model/text.h"

namespace vecext::config {

namespace {

using Pairs = std::vector<std::pair<std::string, std::string>>;

std::string stripped(std::string_view text)
{
	return std::string(model::trimmed(text));
}

bool has_control_character(std::string_view text)
{
	return std::any_of(text.begin(), text.end(), [](unsigned char c) { return std::iscntrl(c); });
}

/* A percent sign without two digits stands for itself. */
std::string percent_decoded(const std::string &text)
{
	std::string decoded;
	for (size_t i = 0; i < text.size(); i++) {
		unsigned char byte = 0;
		const char *digits = text.data() + i + 1;
		const bool is_escape =
			text[i] == '%' && i + 2 < text.size() && std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
		decoded.push_back(is_escape ? static_cast<char>(byte) : text[i]);
		i += is_escape ? 2 : 0;
	}
	return decoded;
}

bool is_header_name(const std::string &name)
{
	return std::all_of(name.begin(), name.end(), [](unsigned char c) {
		return std::isalnum(c) || std::string_view("!#$%&'*+-.^_`|~").find(static_cast<char>(c)) != std::string::npos;
	});
}

/* The path of traces goes before a query. */
std::string traces_url_below(const std::string &base)
{
	const size_t query = std::min(base.find('?'), base.size());
	const std::string front = base.substr(0, query);
	return front + (front.ends_with('/') ? "v1/traces" : "/v1/traces") + base.substr(query);
}

class OtelVariables {
public:
	OtelVariables(const Variables &variables, std::vector<std::string> &warnings)
		: variables_(variables), warnings_(warnings)
	{
	}

	std::string text(const std::string &name) const { return stripped(variables_(name)); }
	std::string word(const std::string &name) const { return model::lower_case(text(name)); }

	/* The variable for traces if it is set, else the one for all signals. */
	std::string of_exporter(const std::string &option) const
	{
		const std::string own = "OTEL_EXPORTER_OTLP_TRACES_" + option;
		return text(own).empty() ? "OTEL_EXPORTER_OTLP_" + option : own;
	}

	void warn(const std::string &name, const std::string &problem) const { warnings_.push_back(name + " " + problem); }

	uint32_t number(const std::string &name, uint32_t otherwise) const
	{
		constexpr uint32_t most = 100'000'000;
		const std::string given = text(name);
		const uint32_t value = model::parse_number<uint32_t>(given).value_or(0);
		if (value >= 1 && value <= most)
			return value;
		if (!given.empty())
			warn(name, "is ignored: it is not an integer from 1 to " + std::to_string(most));
		return otherwise;
	}

	double ratio(const std::string &name) const
	{
		const std::string given = text(name);
		char *end = nullptr;
		const double value = std::strtod(given.c_str(), &end);
		if (!given.empty() && *end == '\0' && value >= 0 && value <= 1)
			return value;
		if (!given.empty())
			warn(name, "is ignored: it is not a number from 0 to 1");
		return 1;
	}

	/* "a=1,b=x%20y" */
	Pairs pairs(const std::string &name) const
	{
		const std::string given = text(name);
		Pairs all;
		for (size_t start = 0; start < given.size();) {
			const size_t comma = std::min(given.find(',', start), given.size());
			const std::string member = stripped(given.substr(start, comma - start));
			start = comma + 1;
			const size_t equals = member.find('=');
			if (equals != 0 && equals != std::string::npos)
				all.emplace_back(percent_decoded(stripped(member.substr(0, equals))),
								 percent_decoded(stripped(member.substr(equals + 1))));
			else if (!member.empty())
				warn(name, "has a member that is not key=value, and is left out");
		}
		return all;
	}

private:
	const Variables &variables_;
	std::vector<std::string> &warnings_;
};

std::string url_of_variables(const OtelVariables &otel)
{
	const std::string name = otel.of_exporter("ENDPOINT"), endpoint = otel.text(name);
	const std::string exporters = otel.word("OTEL_TRACES_EXPORTER"), protocol = otel.of_exporter("PROTOCOL");
	if (endpoint.empty() || (!exporters.empty() && exporters.find("otlp") == std::string::npos))
		return "";
	if (otel.word(protocol) == "grpc")
		otel.warn(protocol, "is grpc, but vecextd sends http/protobuf only. No traces are exported; "
							"set tracing.otlp_endpoint to the collector's HTTP port, usually 4318");
	else if (!is_http_url(endpoint))
		otel.warn(name, "is no http or https URL. No traces are exported");
	else
		return name == "OTEL_EXPORTER_OTLP_ENDPOINT" ? traces_url_below(endpoint) : endpoint;
	return "";
}

/* Without the port, since one collector has one for gRPC and one for HTTP. */
std::string_view host_of_url(std::string_view url)
{
	const size_t scheme = url.find("://");
	const std::string_view rest = url.substr(scheme == url.npos ? 0 : scheme + 3),
						   authority = rest.substr(0, rest.find('/'));
	return authority.ends_with(']') ? authority : authority.substr(0, authority.rfind(':'));
}

void read_otel_sampler(const OtelVariables &otel, tracing::Sampler &out)
{
	constexpr std::string_view parent_based = "parentbased_";
	const std::string name = otel.word("OTEL_TRACES_SAMPLER");
	const bool follows = name.starts_with(parent_based);
	const std::string root = name.substr(follows ? parent_based.size() : 0);
	if (root == "traceidratio")
		out = {otel.ratio("OTEL_TRACES_SAMPLER_ARG"), follows, follows};
	else if (root == "always_on" || root == "always_off")
		out = {root == "always_on" ? 1.0 : 0.0, follows, follows};
	else if (!name.empty())
		otel.warn("OTEL_TRACES_SAMPLER",
				  "is ignored: it is not always_on, always_off or traceidratio, with or without parentbased_");
}

void read_otel_transport(const OtelVariables &otel, TracingSettings &out)
{
	const std::string headers = otel.of_exporter("HEADERS"), compression = otel.of_exporter("COMPRESSION");
	for (const auto &header : otel.pairs(headers))
		if (is_header_name(header.first) && !has_control_character(header.second))
			out.headers.push_back(header.first + ": " + header.second);
		else
			otel.warn(headers, "has a member that is no HTTP header, and is left out");
	out.compresses = otel.word(compression) != "none";
	if (out.compresses && !otel.word(compression).empty() && otel.word(compression) != "gzip")
		otel.warn(compression, "is ignored: it is neither gzip nor none");
	if (const std::string protocol = otel.of_exporter("PROTOCOL"); otel.word(protocol) == "http/json")
		otel.warn(protocol, "is ignored: vecextd sends http/protobuf");
	out.timeout_ms = otel.number(otel.of_exporter("TIMEOUT"), out.timeout_ms);
	out.ca_cert = otel.text(otel.of_exporter("CERTIFICATE"));
	out.client_cert = otel.text(otel.of_exporter("CLIENT_CERTIFICATE"));
	out.client_key = otel.text(otel.of_exporter("CLIENT_KEY"));
}

} /* namespace */

bool is_http_url(std::string_view text)
{
	const size_t host = text.starts_with("http://") ? 7 : text.starts_with("https://") ? 8 : text.size();
	return host < text.size() && text[host] != '/' && text.find(' ') == text.npos && !has_control_character(text);
}

TracingSettings tracing_settings(const std::string &endpoint, const Variables &variables,
								 std::vector<std::string> &warnings)
{
	const OtelVariables otel(variables, warnings);
	TracingSettings out;
	if (otel.word("OTEL_SDK_DISABLED") != "true")
		out.url = endpoint.empty() ? url_of_variables(otel) : traces_url_below(endpoint);
	if (out.url.empty())
		return out;
	read_otel_transport(otel, out);
	/* The headers hold the secrets of the collector that the variables name. */
	const std::string other = otel.text(otel.of_exporter("ENDPOINT"));
	if (!out.headers.empty() && !other.empty() && host_of_url(other) != host_of_url(out.url)) {
		otel.warn(otel.of_exporter("HEADERS"),
				  "is ignored: tracing.otlp_endpoint names another host than the variables");
		out.headers.clear();
	}
	read_otel_sampler(otel, out.sampler);
	out.delay_ms = otel.number("OTEL_BSP_SCHEDULE_DELAY", out.delay_ms);
	out.queue_spans = otel.number("OTEL_BSP_MAX_QUEUE_SIZE", out.queue_spans);
	out.batch_spans = std::min(otel.number("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", out.batch_spans), out.queue_spans);
	for (const auto &attribute : otel.pairs("OTEL_RESOURCE_ATTRIBUTES"))
		out.resource[attribute.first] = attribute.second;
	if (const std::string service = otel.text("OTEL_SERVICE_NAME"); !service.empty())
		out.resource["service.name"] = service;
	return out;
}

} /* namespace vecext::config */
