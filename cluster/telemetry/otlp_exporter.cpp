/*
 * otlp_exporter.cpp: see otlp_exporter.h, and the "OTLP Specification".
 */
#include "telemetry/otlp_exporter.h"

#include <endian.h>
#include <zlib.h>

#include <algorithm>

#include "logging/log.h"
#include "otlp.pb.h"
#include "base/http_client/client.h"
#include "base/http_client/retries.h"

namespace vecext::telemetry {

namespace {

using std::chrono::milliseconds;

constexpr milliseconds kTimeAtEnd{2000}, kFirstPause{250}, kLongestPause{30'000}, kTimeForRetries{60'000};
constexpr size_t kMaxAnswerBytes = size_t(64) << 10;
constexpr uint32_t kErrorStatus = 2;

void set_id(std::string *out, std::initializer_list<uint64_t> words)
{
	for (const uint64_t word : words) {
		const uint64_t big = htobe64(word);
		out->append(reinterpret_cast<const char *>(&big), sizeof(big));
	}
}

void encode_attribute(tracing::Attribute &attribute, otlp::KeyValue *out)
{
	out->set_key(std::move(attribute.key));
	otlp::AnyValue *value = out->mutable_value();
	if (attribute.type == tracing::ValueType::kNumber)
		value->set_int_value(attribute.number);
	else if (attribute.type == tracing::ValueType::kFlag)
		value->set_bool_value(attribute.number != 0);
	else
		value->set_string_value(std::move(attribute.text));
}

/* The queue counts spans, so each must be small. Only those of a request for plans are not. */
tracing::TraceRecord without_plans(tracing::TraceRecord trace)
{
	for (tracing::SpanRecord &span : trace.spans) {
		std::erase_if(span.attributes, [](const auto &attribute) { return attribute.key == tracing::kPlanKey; });
		for (tracing::Attribute &attribute : span.attributes)
			if (attribute.text.size() > tracing::kMaxTextBytes)
				tracing::valid_text(attribute.text, tracing::kMaxTextBytes).swap(attribute.text);
	}
	return trace;
}

/* Takes the texts out of the trace. */
void encode_trace(tracing::TraceRecord &trace, otlp::ScopeSpans *out)
{
	for (tracing::SpanRecord &span : trace.spans) {
		otlp::Span *message = out->add_spans();
		set_id(message->mutable_trace_id(), {trace.id.high, trace.id.low});
		set_id(message->mutable_span_id(), {span.id});
		if (const uint64_t parent = &span == &trace.spans.front() ? trace.caller : trace.spans[span.parent].id)
			set_id(message->mutable_parent_span_id(), {parent});
		if (!trace.state.empty())
			message->set_trace_state(trace.state);
		message->set_name(std::move(span.name));
		message->set_kind(static_cast<uint32_t>(span.kind));
		message->set_start_time_unix_nano(static_cast<uint64_t>(span.start));
		message->set_end_time_unix_nano(static_cast<uint64_t>(span.end));
		for (tracing::Attribute &attribute : span.attributes)
			encode_attribute(attribute, message->add_attributes());
		if (span.has_failed) {
			message->mutable_status()->set_code(kErrorStatus);
			message->mutable_status()->set_message(std::move(span.error));
		}
	}
}

std::string encode_batch(std::vector<tracing::TraceRecord> batch, const std::map<std::string, std::string> &resource)
{
	google::protobuf::Arena arena;
	auto *request = google::protobuf::Arena::CreateMessage<otlp::ExportRequest>(&arena);
	otlp::ResourceSpans *all = request->add_resource_spans();
	for (const auto &entry : resource) {
		otlp::KeyValue *attribute = all->mutable_resource()->add_attributes();
		attribute->set_key(tracing::valid_text(entry.first));
		attribute->mutable_value()->set_string_value(tracing::valid_text(entry.second));
	}
	otlp::ScopeSpans *spans = all->add_scope_spans();
	spans->mutable_scope()->set_name("vecextd");
	for (tracing::TraceRecord &trace : batch)
		encode_trace(trace, spans);
	return request->SerializeAsString();
}

std::string gzipped(std::string plain)
{
	constexpr int gzip_window = 15 + 16, memory_level = 8;
	z_stream stream{};
	if (deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, gzip_window, memory_level, Z_DEFAULT_STRATEGY) != Z_OK)
		throw std::bad_alloc();
	const std::unique_ptr<z_stream, int (*)(z_stream *)> ending(&stream, deflateEnd);
	std::string packed(deflateBound(&stream, plain.size()), '\0');
	stream.next_in = reinterpret_cast<Bytef *>(plain.data());
	stream.avail_in = static_cast<uInt>(plain.size());
	stream.next_out = reinterpret_cast<Bytef *>(packed.data());
	stream.avail_out = static_cast<uInt>(packed.size());
	if (deflate(&stream, Z_FINISH) != Z_STREAM_END)
		throw std::runtime_error("zlib cannot compress a batch");
	packed.resize(stream.total_out);
	return packed;
}

uint64_t rejected_in(const std::string &answer)
{
	otlp::ExportResponse response;
	if (!response.ParseFromString(answer))
		return 0;
	return static_cast<uint64_t>(std::max<int64_t>(response.partial_success().rejected_spans(), 0));
}

} /* namespace */

struct OtlpExporter::Attempt {
	std::string problem{}; /* "" after a success */
	bool may_pass = false;
	milliseconds pause{0}; /* that the collector asks for */
	uint64_t rejected = 0; /* spans, in spite of the success */
};

OtlpExporter::OtlpExporter(config::TracingSettings settings)
	: settings_(std::move(settings)), thread_([this] { work(); })
{
}

OtlpExporter::~OtlpExporter()
{
	{
		std::unique_lock lock(mutex_);
		is_ending_ = true;
		changed_.notify_all();
		changed_.wait_for(lock, kTimeAtEnd, [this] { return has_ended_; });
		is_given_up_ = true;
	}
	thread_.join();
}

/* The room is taken before the spans are copied, so a full queue costs a request nothing. */
void OtlpExporter::submit(const tracing::Recorder &ended)
{
	std::unique_lock lock(mutex_);
	if (figures_.queued_spans + ended.size() > settings_.queue_spans) {
		figures_.dropped_spans += ended.size();
		return;
	}
	const bool was_short = figures_.queued_spans < settings_.batch_spans;
	figures_.queued_spans += ended.size();
	const bool fills_batch = was_short && figures_.queued_spans >= settings_.batch_spans;
	lock.unlock();
	tracing::TraceRecord trace = ended.wants_plans() ? without_plans(ended.record()) : ended.record();
	lock.lock();
	queue_.push_back(std::move(trace));
	if (fills_batch || queue_.size() == 1)
		changed_.notify_all();
}

ExportFigures OtlpExporter::figures() const
{
	const std::lock_guard lock(mutex_);
	return figures_;
}

void OtlpExporter::work()
{
	std::unique_ptr<http_client::Client> client;
	for (std::vector<tracing::TraceRecord> batch = next_batch(); !batch.empty(); batch = next_batch()) {
		uint64_t spans = 0, taken = 0;
		for (const tracing::TraceRecord &trace : batch)
			spans += trace.spans.size();
		try {
			if (!client)
				client = std::make_unique<http_client::Client>(
					http_client::Certificates{settings_.ca_cert, settings_.client_cert, settings_.client_key});
			std::string body = encode_batch(std::move(batch), settings_.resource);
			if (settings_.compresses)
				body = gzipped(std::move(body));
			taken = deliver(*client, body, spans);
		} catch (const std::exception &error) {
			note({error.what()});
		}
		const std::lock_guard lock(mutex_);
		figures_.exported_spans += taken;
		figures_.dropped_spans += spans - taken;
	}
	const std::lock_guard lock(mutex_);
	has_ended_ = true;
	changed_.notify_all();
}

std::vector<tracing::TraceRecord> OtlpExporter::next_batch()
{
	std::unique_lock lock(mutex_);
	changed_.wait(lock, [this] { return is_ending_ || !queue_.empty(); });
	changed_.wait_for(lock, milliseconds(settings_.delay_ms),
					  [this] { return is_ending_ || figures_.queued_spans >= settings_.batch_spans; });
	std::vector<tracing::TraceRecord> batch;
	for (size_t spans = 0; !queue_.empty() && spans < settings_.batch_spans && !is_given_up_; queue_.pop_front()) {
		spans += queue_.front().spans.size();
		figures_.queued_spans -= queue_.front().spans.size();
		batch.push_back(std::move(queue_.front()));
	}
	return batch;
}

/* Returns how many spans the collector took. */
uint64_t OtlpExporter::deliver(http_client::Client &client, const std::string &body, uint64_t spans)
{
	const auto give_up = std::chrono::steady_clock::now() + kTimeForRetries;
	for (milliseconds pause = kFirstPause;; pause = std::min(2 * pause, kLongestPause)) {
		const Attempt attempt = post(client, body);
		note(attempt);
		if (attempt.problem.empty())
			return spans - std::min(attempt.rejected, spans);
		/* The jitter keeps the peers of a cluster from coming back at the same moment. */
		const milliseconds jitter(tracing::random_id() % static_cast<uint64_t>(pause.count() / 4));
		const auto again = std::chrono::steady_clock::now() + std::max(pause + jitter, attempt.pause);
		std::unique_lock lock(mutex_);
		if (!attempt.may_pass || is_ending_)
			return 0;
		/* Even a batch that is given up waits, or the next would ignore the collector's wish. */
		if (!changed_.wait_until(lock, std::min(again, give_up), [this] { return is_ending_; }) && again > give_up)
			return 0;
	}
}

OtlpExporter::Attempt OtlpExporter::post(http_client::Client &client, const std::string &body) const
{
	http_client::Request request{.method = "POST",
								 .url = settings_.url,
								 .headers = settings_.headers,
								 .body = files::bytes_of(body),
								 .timeout = std::chrono::ceil<std::chrono::seconds>(milliseconds(settings_.timeout_ms)),
								 .stop = &is_given_up_};
	request.headers.insert(request.headers.end(), {"Content-Type: application/x-protobuf", "Expect:"});
	if (settings_.compresses)
		request.headers.emplace_back("Content-Encoding: gzip");
	std::string answer;
	try {
		const http_client::Response response =
			client.send(request, [&](const http_client::Response &, std::string_view part) {
				answer.append(part.substr(0, kMaxAnswerBytes - answer.size()));
			});
		if (response.is_success())
			return {.rejected = rejected_in(answer)};
		const long status = response.status;
		return {"the collector answers " + std::to_string(status), status == 429 || (status >= 502 && status <= 504),
				http_client::retry_after(response)};
	} catch (const http_client::TransferError &error) {
		return {model::bare_text(error), true};
	} catch (const model::Error &error) {
		return {model::bare_text(error)};
	}
}

/* Only changes go to the log. */
void OtlpExporter::note(const Attempt &attempt)
{
	if (!attempt.problem.empty()) {
		const std::lock_guard lock(mutex_);
		figures_.failed_exports++;
	}
	if (attempt.problem == problem_)
		return;
	problem_ = attempt.problem;
	if (problem_.empty())
		logging::target("tracing")->info("traces are exported again");
	else
		logging::target("tracing")->warn("traces cannot be exported: {}", problem_);
}

} /* namespace vecext::telemetry */
