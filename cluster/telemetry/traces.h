/*
 * traces.h: hands each trace that has ended to its readers: the exporter, the slow log, and the
 * list of slow requests. It is the process's tracing::Destination while it lives.
 */
#pragma once

#include "config/settings.h"
#include "telemetry/otlp_exporter.h"
#include "telemetry/slow_requests.h"
#include "tracing/trace.h"

namespace vecext::telemetry {

class Traces final : public tracing::Destination {
public:
	/* A request that takes longer than `slow` is logged, and exported even if it was not sampled.
	 * `instance` tells this node from others, unless the settings name it. */
	Traces(config::TracingSettings settings, std::chrono::duration<double> slow, const std::string &instance);
	~Traces() override;

	void take_request(const tracing::Recorder &ended, const tracing::Describe &describe) override;
	void take_job(const tracing::Recorder &ended) override;

	const SlowRequests &slow_requests() const { return slow_requests_; }
	ExportFigures export_figures() const { return exporter_ ? exporter_->figures() : ExportFigures(); }

private:
	void note_slow(const tracing::Recorder &ended, const tracing::Describe &describe);

	const std::chrono::duration<double> slow_;
	SlowRequests slow_requests_;
	std::unique_ptr<OtlpExporter> exporter_; /* null without an endpoint */
};

} /* namespace vecext::telemetry */
