/*
 * otlp_exporter.h: sends traces to an OpenTelemetry collector, as protobuf over HTTP.
 *
 * Traces wait in a bounded queue for the exporter's one thread, so a request never waits for the
 * collector. A trace that finds no room is dropped as a whole, and counted. A batch that fails for a
 * passing reason is repeated for a minute. Safe to use from many threads.
 */
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

#include "config/settings.h"
#include "tracing/recorder.h"

namespace vecext::http_client {
class Client;
}

namespace vecext::telemetry {

struct ExportFigures {
	uint64_t exported_spans = 0, dropped_spans = 0, queued_spans = 0;
	uint64_t failed_exports = 0; /* attempts */
};

class OtlpExporter {
public:
	explicit OtlpExporter(config::TracingSettings settings);
	~OtlpExporter(); /* gives the rest of the queue two seconds */

	void submit(const tracing::Recorder &ended);
	ExportFigures figures() const;

private:
	struct Attempt;

	void work();
	std::vector<tracing::TraceRecord> next_batch(); /* empty at the end */
	uint64_t deliver(http_client::Client &client, const std::string &body, uint64_t spans);
	Attempt post(http_client::Client &client, const std::string &body) const;
	void note(const Attempt &attempt);

	const config::TracingSettings settings_;
	mutable std::mutex mutex_;
	std::condition_variable changed_;
	std::deque<tracing::TraceRecord> queue_;
	ExportFigures figures_;
	bool is_ending_ = false, has_ended_ = false;
	std::atomic<bool> is_given_up_ = false;
	std::string problem_; /* of the last attempt; only the thread uses it */
	std::thread thread_;  /* last: it uses the others */
};

} /* namespace vecext::telemetry */
