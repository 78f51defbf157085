/*
 * traces.cpp: see traces.h.
 */
#include "telemetry/traces.h"

#include <unistd.h>

#include "config/version.h"
#include "logging/log.h"
#include "base/http_client/client.h"

namespace vecext::telemetry {

namespace {

std::string host_name()
{
	char name[256] = {};
	gethostname(name, sizeof(name) - 1);
	return name;
}

std::string without_secrets(const std::string &url)
{
	return http_client::parse_url(url).value_or(http_client::Url{}).shown();
}

/* A trace is not worth its request. */
template <class Work> void without_failing(const Work &work)
{
	try {
		work();
	} catch (const std::exception &error) {
		spdlog::debug("a trace is lost: {}", error.what());
	}
}

} /* namespace */

Traces::Traces(config::TracingSettings settings, std::chrono::duration<double> slow, const std::string &instance)
	: Destination({settings.url.empty() ? tracing::Sampler() : settings.sampler, settings.to_postgres}), slow_(slow)
{
	if (!settings.url.empty()) {
		settings.resource.insert({{"service.name", "vecextd"},
								  {"service.version", std::string(config::kVersion)},
								  {"service.instance.id", instance},
								  {"host.name", host_name()}});
		logging::target("tracing")->info("traces are exported to {}", without_secrets(settings.url));
		exporter_ = std::make_unique<OtlpExporter>(std::move(settings));
	}
	tracing::set_destination(this);
}

Traces::~Traces()
{
	tracing::set_destination(nullptr);
}

void Traces::take_request(const tracing::Recorder &ended, const tracing::Describe &describe)
{
	without_failing([&] {
		const bool is_slow = ended.duration() > slow_;
		if (exporter_ && (ended.is_sampled() || ended.has_failed() || is_slow))
			exporter_->submit(ended);
		if (is_slow || ended.duration() >= SlowRequests::kLeastDuration)
			note_slow(ended, describe);
	});
}

void Traces::take_job(const tracing::Recorder &ended)
{
	if (exporter_)
		without_failing([&] { exporter_->submit(ended); });
}

void Traces::note_slow(const tracing::Recorder &ended, const tracing::Describe &describe)
{
	const auto trace = std::make_shared<const tracing::TraceRecord>(ended.record());
	if (ended.duration() > slow_)
		logging::target("slow")->info("{}", slow_line(*trace));
	if (ended.duration() < SlowRequests::kLeastDuration)
		return;
	if (tracing::Description description = describe(); !description.kind.empty())
		slow_requests_.add({description.kind, std::move(description.body), trace});
}

} /* namespace vecext::telemetry */
