/*
 * connection.cpp: see connection.h. nghttp2 calls back only within receive() and refill().
 */
#include "api/grpc/connection.h"

#include <nghttp2/nghttp2.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <new>
#include <utility>

#include "api/grpc/framing.h"
#include "api/grpc/reflection.h"
#include "api/http/compression.h"

namespace vecext::api::grpc {

namespace {

using SocketStatus = http::Socket::Status;

constexpr uint32_t kMaxStreams = 1024; /* further calls wait at the client */
constexpr int32_t kWholeWindow = 16 << 20;
constexpr uint32_t kMaxFrameBytes = 1 << 20;
constexpr size_t kMaxHeaderBytes = 16 << 10;     /* of one call */
constexpr size_t kMaxReflectionBytes = 64 << 10; /* of requests that wait in one stream */
constexpr size_t kMostPaused = 256;              /* messages that wait for memory; each has filled its window */
constexpr size_t kTransferBytes = 64 << 10;      /* of one system call */
constexpr int kReadsPerTurn = 32, kReflectionsPerTurn = 16;
constexpr size_t kMostQueuedFrames = 16 * kMaxStreams; /* for a client that sends and never reads */
/* Each deadline that passes resets a stream. The library's own limit is 33 a second. */
constexpr uint64_t kResetsAtOnce = 100000, kResetsPerSecond = 20000;
constexpr auto kGreetingTime = std::chrono::seconds(120);

/* A socket that is closed answers the client's next frame with a reset, which can destroy the last answer. */
constexpr auto kLingerTime = std::chrono::seconds(1);

constexpr auto kLongestRoundTrip = std::chrono::seconds(1);
constexpr size_t kLeastPackedBytes = 1024;

/* Builds a list of headers whose names and values outlive it. */
class HeaderList {
public:
	void add(std::string_view name, std::string_view value)
	{
		fields_.at(size_++) = {bytes_of(name), bytes_of(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
	}

	void add_opening(const Outgoing &outgoing)
	{
		add(":status", outgoing.http_status);
		add("content-type", "application/grpc");
		add("grpc-accept-encoding", "identity, deflate, gzip");
		if (!outgoing.framed.empty() && read_prefix(outgoing.framed).is_compressed)
			add("grpc-encoding", "gzip");
	}

	/* `outgoing` has its text from status_message(). */
	void add_status(const Outgoing &outgoing)
	{
		code_ = std::to_string(static_cast<int>(outgoing.code));
		add("grpc-status", code_);
		if (!outgoing.text.empty())
			add("grpc-message", outgoing.text);
		if (!outgoing.retry_after.empty())
			add("retry-after", outgoing.retry_after);
	}

	const nghttp2_nv *data() const { return fields_.data(); }
	size_t size() const { return size_; }

private:
	static uint8_t *bytes_of(std::string_view text)
	{
		return reinterpret_cast<uint8_t *>(const_cast<char *>(text.data()));
	}

	std::array<nghttp2_nv, 6> fields_{};
	size_t size_ = 0;
	std::string code_;
};

std::optional<std::string> *header_named(std::string_view name, CallHeaders &headers)
{
	static constexpr std::pair<std::string_view, std::optional<std::string> CallHeaders::*> kKnown[] = {
		{":path", &CallHeaders::path},
		{"content-type", &CallHeaders::content_type},
		{"grpc-timeout", &CallHeaders::timeout},
		{"grpc-encoding", &CallHeaders::encoding},
		{"grpc-accept-encoding", &CallHeaders::accept_encoding},
		{"api-key", &CallHeaders::api_key},
		{"authorization", &CallHeaders::authorization},
		{"x-qdrant-route-affinity", &CallHeaders::affinity},
		{"traceparent", &CallHeaders::traceparent},
		{"tracestate", &CallHeaders::tracestate},
		{"x-request-id", &CallHeaders::request_id},
		{"x-tracing-id", &CallHeaders::tracing_id},
		{"x-forwarded-for", &CallHeaders::forwarded_for},
	};
	for (const auto &known : kKnown)
		if (known.first == name)
			return &(headers.*known.second);
	return nullptr;
}

std::string_view text_of_bytes(const uint8_t *bytes, size_t size)
{
	return {reinterpret_cast<const char *>(bytes), size};
}

bool has_whole_message(std::string_view framed)
{
	return framed.size() >= kPrefixBytes && framed.size() - kPrefixBytes >= read_prefix(framed).length;
}

Outgoing message_too_large(uint64_t limit)
{
	return {GrpcCode::kResourceExhausted,
			"the message is larger than the limit of " + std::to_string(limit) + " bytes"};
}

void require_memory(int result)
{
	if (result == NGHTTP2_ERR_NOMEM)
		throw std::bad_alloc();
}

} /* namespace */

Unpacked unpack(std::string_view framed, const CallHeaders &headers, uint64_t limit, std::string *buffer)
{
	const Prefix prefix = read_prefix(framed);
	const std::string_view message = framed.substr(kPrefixBytes, prefix.length);
	if (!prefix.is_compressed)
		return {message};
	const std::optional<http::Coding> coding = http::coding_of(headers.encoding.value_or(""));
	if (!coding)
		return {{}, {GrpcCode::kUnimplemented, "unsupported compression: only gzip and deflate are understood"}};
	if (*coding == http::Coding::kIdentity)
		return {{}, {GrpcCode::kInternal, "the message is compressed, but the call names no compression"}};
	const http::Inflate result = http::decompress(message, *coding, limit, *buffer);
	if (result == http::Inflate::kTooLarge)
		return {{}, message_too_large(limit)};
	if (result == http::Inflate::kCorrupt)
		return {{}, {GrpcCode::kInternal, "the compressed message is corrupt"}};
	return {*buffer};
}

uint64_t most_unpacked_bytes(const Incoming &call, uint64_t limit)
{
	const std::string_view message = std::string_view(call.framed).substr(kPrefixBytes);
	if (!read_prefix(call.framed).is_compressed)
		return message.size();
	const std::optional<http::Coding> coding = http::coding_of(call.headers.encoding.value_or(""));
	return coding ? http::most_plain_bytes(message, *coding, limit) : 0;
}

std::string_view likely_collection(const Incoming &call)
{
	constexpr char kFirstFieldTag = 0x0a;
	const std::string_view message = std::string_view(call.framed).substr(kPrefixBytes);
	if (message.size() < 2 || message[0] != kFirstFieldTag)
		return "";
	return message.substr(2, static_cast<uint8_t>(message[1]));
}

Outgoing packed(Outgoing outgoing, const CallHeaders &headers)
{
	if (outgoing.framed.size() < kLeastPackedBytes || headers.encoding != "gzip" ||
		http::preferred_coding(headers.accept_encoding.value_or("")) != http::Coding::kGzip)
		return outgoing;
	const std::string message =
		http::compress(std::string_view(outgoing.framed).substr(kPrefixBytes), http::Coding::kGzip);
	if (kPrefixBytes + message.size() < outgoing.framed.size()) {
		outgoing.framed = prefix_for(static_cast<uint32_t>(message.size())) + message;
		outgoing.framed[0] = 1;
	}
	return outgoing;
}

struct Connection::Stream {
	enum class State : uint8_t { kHeaders, kMessage, kReflection, kHandled, kAnswered };

	int32_t id = 0;
	State state = State::kHeaders;
	std::shared_ptr<Incoming> call = std::make_shared<Incoming>(); /* in kHandled it is the server's; then null */
	size_t header_bytes = 0;
	bool has_request_ended = false;
	scheduling::Pace pace; /* of a large message, once it is admitted, and then of a large answer */
	Outgoing outgoing;
	size_t sent = 0; /* of outgoing.framed */

	bool is_large_message() const { return state == State::kMessage && call->claim; }
};

struct Connection::Callbacks {
	/* No exception may pass through the library. */
	template <class Work> static int guarded(void *connection, const Work &work)
	{
		try {
			work(*static_cast<Connection *>(connection));
			return 0;
		} catch (const std::exception &error) {
			spdlog::error("a gRPC connection failed: {}", error.what());
			return NGHTTP2_ERR_CALLBACK_FAILURE;
		}
	}

	static int on_begin(nghttp2_session *, const nghttp2_frame *frame, void *connection)
	{
		return guarded(connection, [&](Connection &self) {
			if (frame->headers.cat != NGHTTP2_HCAT_REQUEST)
				return;
			auto stream = std::make_unique<Stream>();
			stream->id = stream->call->stream = frame->hd.stream_id;
			self.streams_.emplace(frame->hd.stream_id, std::move(stream));
		});
	}

	static int on_header(nghttp2_session *, const nghttp2_frame *frame, const uint8_t *name, size_t name_bytes,
						 const uint8_t *value, size_t value_bytes, uint8_t, void *connection)
	{
		return guarded(connection, [&](Connection &self) {
			Stream *stream = self.find(frame->hd.stream_id);
			if (!stream || stream->state != Stream::State::kHeaders)
				return;
			stream->header_bytes += name_bytes + value_bytes;
			std::optional<std::string> *known = header_named(text_of_bytes(name, name_bytes), stream->call->headers);
			if (known && !*known && stream->header_bytes <= kMaxHeaderBytes)
				known->emplace(text_of_bytes(value, value_bytes));
		});
	}

	static int on_bytes(nghttp2_session *session, uint8_t, int32_t id, const uint8_t *bytes, size_t size,
						void *connection)
	{
		return guarded(connection, [&](Connection &self) {
			Stream *stream = self.find(id);
			if (stream)
				self.take_bytes(*stream, text_of_bytes(bytes, size));
			const bool is_paused = stream && stream->is_large_message() && !stream->pace.has_started();
			require_memory(is_paused ? nghttp2_session_consume_connection(session, size)
									 : nghttp2_session_consume(session, id, size));
		});
	}

	static int on_frame(nghttp2_session *, const nghttp2_frame *frame, void *connection)
	{
		return guarded(connection, [&](Connection &self) {
			if (frame->hd.type == NGHTTP2_SETTINGS)
				self.close_at_ = Time::max();
			if (frame->hd.type == NGHTTP2_PING && (frame->hd.flags & NGHTTP2_FLAG_ACK))
				self.refuse_new_calls();
			Stream *stream = self.find(frame->hd.stream_id);
			if (stream && frame->hd.type == NGHTTP2_HEADERS && stream->state == Stream::State::kHeaders)
				self.begin_call(*stream);
			if (stream && ends_stream(*frame))
				self.end_request(*stream);
		});
	}

	static int on_sent(nghttp2_session *session, const nghttp2_frame *frame, void *)
	{
		/* A ping that was submitted earlier would overtake the notice. */
		if (frame->hd.type == NGHTTP2_GOAWAY && frame->goaway.last_stream_id == INT32_MAX)
			nghttp2_submit_ping(session, NGHTTP2_FLAG_NONE, nullptr);
		/* A client that is refused early need not send the rest. */
		if (ends_stream(*frame) && nghttp2_session_get_stream_remote_close(session, frame->hd.stream_id) == 0)
			nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, frame->hd.stream_id, NGHTTP2_NO_ERROR);
		return 0;
	}

	static int on_close(nghttp2_session *, int32_t id, uint32_t, void *connection)
	{
		return guarded(connection, [&](Connection &self) {
			if (Stream *stream = self.find(id); stream && stream->call)
				stream->call->gone = true;
			self.streams_.erase(id);
		});
	}

	/* The next bytes of a response. */
	static ssize_t provide(nghttp2_session *, int32_t id, uint8_t *buffer, size_t room, uint32_t *flags,
						   nghttp2_data_source *, void *connection)
	{
		ssize_t result = NGHTTP2_ERR_DEFERRED;
		const int failure = guarded(connection, [&](Connection &self) {
			Stream &stream = *self.streams_.at(id);
			if (stream.state == Stream::State::kReflection && stream.sent == stream.outgoing.framed.size() &&
				self.reflections_left_-- > 0)
				self.reflect_next(stream);
			const size_t size = stream.outgoing.framed.copy(reinterpret_cast<char *>(buffer), room, stream.sent);
			stream.sent += size;
			stream.pace.count(size);
			const bool is_last =
				stream.state == Stream::State::kAnswered && stream.sent == stream.outgoing.framed.size();
			if (is_last) {
				*flags |= NGHTTP2_DATA_FLAG_EOF | NGHTTP2_DATA_FLAG_NO_END_STREAM;
				self.send_trailers(stream);
			}
			if (size > 0 || is_last)
				result = static_cast<ssize_t>(size);
		});
		return failure ? failure : result;
	}

	static bool ends_stream(const nghttp2_frame &frame)
	{
		return (frame.hd.type == NGHTTP2_DATA || frame.hd.type == NGHTTP2_HEADERS) &&
			   (frame.hd.flags & NGHTTP2_FLAG_END_STREAM);
	}

	static nghttp2_session *new_session(Connection *connection)
	{
		nghttp2_session_callbacks *callbacks = nullptr;
		require_memory(nghttp2_session_callbacks_new(&callbacks));
		const std::shared_ptr<void> callbacks_owner(callbacks, nghttp2_session_callbacks_del);
		nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks, on_begin);
		nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
		nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_bytes);
		nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, on_frame);
		nghttp2_session_callbacks_set_on_frame_send_callback(callbacks, on_sent);
		nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);

		nghttp2_option *options = nullptr;
		require_memory(nghttp2_option_new(&options));
		const std::shared_ptr<void> options_owner(options, nghttp2_option_del);
		nghttp2_option_set_no_auto_window_update(options, 1);
		nghttp2_option_set_no_closed_streams(options, 1);
		nghttp2_option_set_stream_reset_rate_limit(options, kResetsAtOnce, kResetsPerSecond);
		/* gRPC's metadata may begin or end with a space. */
		nghttp2_option_set_no_rfc9113_leading_and_trailing_ws_validation(options, 1);

		nghttp2_session *session = nullptr;
		require_memory(nghttp2_session_server_new2(&session, callbacks, connection, options));
		return session;
	}
};

Connection::Connection(int descriptor, std::shared_ptr<SSL_CTX> tls, const Offer &offer)
	: offer_(offer), socket_(descriptor, std::move(tls)), session_(Callbacks::new_session(this), nghttp2_session_del),
	  needs_handshake_(socket_.has_tls()), close_at_(std::chrono::steady_clock::now() + kGreetingTime)
{
	const int on = 1; /* idle connections stay, so only the kernel can notice a client that has vanished */
	setsockopt(descriptor, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
	const nghttp2_settings_entry settings[] = {
		{NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, kMaxStreams},
		{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, static_cast<uint32_t>(offer.memory->small_bytes)},
		{NGHTTP2_SETTINGS_MAX_FRAME_SIZE, kMaxFrameBytes}};
	require_memory(nghttp2_submit_settings(session_.get(), NGHTTP2_FLAG_NONE, settings, std::size(settings)));
	require_memory(nghttp2_session_set_local_window_size(session_.get(), NGHTTP2_FLAG_NONE, 0, kWholeWindow));
}

Connection::~Connection() = default;

/* ---- bytes ---- */

Connection::Progress Connection::go_on(Event event, Calls *arrived)
{
	const std::lock_guard lock(mutex_);
	renew_reflections();
	const Progress progress = is_over_ || !shake_hands() ? Progress::kWaits : receive(event);
	flush();
	*arrived = std::exchange(arrived_, {});
	if (is_over_)
		return Progress::kOver;
	return reflections_left_ < 0 ? Progress::kUnfinished : progress;
}

/* Reflection needs no key and runs under the lock, so a turn answers only a few of its requests. */
void Connection::renew_reflections()
{
	if (std::exchange(reflections_left_, kReflectionsPerTurn) >= 0)
		return;
	for (const auto &stream : streams_)
		if (stream.second->state == Stream::State::kReflection)
			nghttp2_session_resume_data(session_.get(), stream.first);
}

/* Whether the handshake is complete. */
bool Connection::shake_hands()
{
	const SocketStatus status = needs_handshake_ ? socket_.shake_hands() : SocketStatus::kDone;
	if (status == SocketStatus::kEnd)
		end();
	needs_handshake_ = status != SocketStatus::kDone;
	return !needs_handshake_;
}

Connection::Progress Connection::receive(Event event)
{
	thread_local std::vector<char> buffer(kTransferBytes);
	for (int reads = 0; reads < kReadsPerTurn; reads++) {
		const http::Socket::Transfer got = socket_.read(buffer.data(), buffer.size());
		if (got.status == SocketStatus::kWantsRead || got.status == SocketStatus::kWantsWrite)
			return Progress::kWaits;
		if (got.status == SocketStatus::kEnd ||
			nghttp2_session_mem_recv(session_.get(), reinterpret_cast<const uint8_t *>(buffer.data()), got.bytes) < 0 ||
			nghttp2_session_get_outbound_queue_size(session_.get()) > kMostQueuedFrames) {
			end();
			return Progress::kOver;
		}
		/* A short read has emptied the socket. But no second event would tell of an end behind these bytes. */
		if (got.bytes < buffer.size() && !socket_.has_tls() && event == Event::kReady)
			return Progress::kWaits;
	}
	return Progress::kUnfinished;
}

void Connection::flush()
{
	if (needs_handshake_)
		return;
	while (!is_over_ && (written_ < out_.size() || refill())) {
		const http::Socket::Transfer sent = socket_.write(std::string_view(out_).substr(written_), false);
		if (sent.status == SocketStatus::kEnd)
			end();
		if (sent.status != SocketStatus::kDone)
			return;
		written_ += sent.bytes;
	}
	if (!nghttp2_session_want_read(session_.get()) && !nghttp2_session_want_write(session_.get()))
		close_at_ = last_write_ + kLingerTime;
}

/* Takes only a part of what the library has, so a client that does not read costs no second copy. */
bool Connection::refill()
{
	out_.clear();
	written_ = 0;
	const bool has_calls = !streams_.empty();
	while (out_.size() < kTransferBytes) {
		const uint8_t *bytes = nullptr;
		const ssize_t size = nghttp2_session_mem_send(session_.get(), &bytes);
		if (size < 0)
			end();
		if (size <= 0)
			break;
		out_.append(text_of_bytes(bytes, static_cast<size_t>(size)));
	}
	if (has_calls && !out_.empty())
		last_write_ = std::chrono::steady_clock::now();
	return !is_over_ && !out_.empty();
}

/* The descriptor stays open for as long as handlers hold the connection. */
void Connection::end()
{
	is_over_ = true;
	for (const auto &stream : streams_) {
		if (stream.second->call)
			stream.second->call->gone = true;
		if (stream.second->state == Stream::State::kMessage || stream.second->state == Stream::State::kHandled) {
			stream.second->state = Stream::State::kHandled;
			stream.second->call.reset(); /* with its claim, which must not wait for the other handlers */
		}
	}
	shutdown(descriptor(), SHUT_RDWR);
}

void Connection::drain()
{
	const std::lock_guard lock(mutex_);
	if (needs_handshake_)
		return end();
	refuse_at_ = std::chrono::steady_clock::now() + kLongestRoundTrip;
	require_memory(nghttp2_submit_shutdown_notice(session_.get()));
	flush();
}

void Connection::refuse_new_calls()
{
	if (refuse_at_.exchange(Time::max()) == Time::max())
		return;
	const int32_t last = nghttp2_session_get_last_proc_stream_id(session_.get());
	require_memory(nghttp2_submit_goaway(session_.get(), NGHTTP2_FLAG_NONE, last, NGHTTP2_NO_ERROR, nullptr, 0));
}

void Connection::watch(Time now)
{
	if (expects_large_)
		watch_large_messages(now);
	if (now >= refuse_at_.load()) {
		const std::lock_guard lock(mutex_);
		refuse_new_calls();
		flush();
	}
	if (now >= close_at_.load())
		close();
}

void Connection::close()
{
	const std::lock_guard lock(mutex_);
	end();
}

/* ---- requests ---- */

Connection::Stream *Connection::find(int32_t id)
{
	const auto found = streams_.find(id);
	return found == streams_.end() ? nullptr : found->second.get();
}

void Connection::begin_call(Stream &stream)
{
	Incoming &call = *stream.call;
	if (stream.header_bytes > kMaxHeaderBytes)
		return respond(stream, {GrpcCode::kResourceExhausted, "the metadata is larger than the limit of " +
																  std::to_string(kMaxHeaderBytes) + " bytes"});
	/* A browser sends other types to any site without asking it. */
	if (!call.headers.content_type.value_or("").starts_with("application/grpc"))
		return respond(stream, {.code = GrpcCode::kInvalidArgument,
								.text = "the content type is not application/grpc",
								.http_status = "415"});
	const std::string path = std::move(call.headers.path).value_or("");
	if (const auto method = offer_.methods.find(path); method != offer_.methods.end()) {
		call.method = method->second;
		call.remote = socket_.remote();
		stream.state = Stream::State::kMessage;
	} else if (is_reflection(path)) {
		stream.state = Stream::State::kReflection;
		return begin_response(stream);
	} else {
		return respond(stream, {GrpcCode::kUnimplemented, "unknown method " + path});
	}
	if (const auto timeout = read_timeout(call.headers.timeout.value_or("")))
		call.deadline = std::chrono::steady_clock::now() + *timeout;
}

void Connection::take_bytes(Stream &stream, std::string_view bytes)
{
	if (stream.state != Stream::State::kMessage && stream.state != Stream::State::kReflection)
		return;
	std::string &framed = stream.call->framed;
	framed.append(bytes);
	stream.pace.count(bytes.size());
	if (stream.state == Stream::State::kReflection) {
		if (framed.size() > kMaxReflectionBytes) {
			nghttp2_submit_rst_stream(session_.get(), NGHTTP2_FLAG_NONE, stream.id, NGHTTP2_ENHANCE_YOUR_CALM);
			stream.state = Stream::State::kHandled;
		}
		nghttp2_session_resume_data(session_.get(), stream.id);
		return;
	}
	if (framed.size() < kPrefixBytes)
		return;
	const size_t length = read_prefix(framed).length;
	if (length > offer_.max_message_bytes)
		respond(stream, message_too_large(offer_.max_message_bytes));
	else if (framed.size() > kPrefixBytes + length)
		respond(stream, {GrpcCode::kUnimplemented, "the method takes only one message"});
	else if (kPrefixBytes + length <= offer_.memory->small_bytes)
		framed.reserve(kPrefixBytes + length);
	else
		admit_message(stream);
}

/* Claims memory for a large message, and opens the window once that is granted. */
void Connection::admit_message(Stream &stream)
{
	Incoming &call = *stream.call;
	scheduling::RequestMemory &memory = *offer_.memory;
	const uint64_t bytes = kPrefixBytes + read_prefix(call.framed).length;
	if (call.claim ? call.claim->is_overdue(std::chrono::steady_clock::now()) : memory.bodies.waiting() >= kMostPaused)
		return respond(stream, {GrpcCode::kUnavailable, scheduling::RequestMemory::kRefusal});
	if (!call.claim)
		call.claim.emplace(memory.bodies, bytes, likely_collection(call));
	expects_large_ = true;
	if (stream.pace.has_started() || !call.claim->is_granted())
		return;
	stream.pace.start();
	call.framed.reserve(bytes);
	const auto window = static_cast<int32_t>(std::min<uint64_t>(bytes + 2 * memory.small_bytes, INT32_MAX));
	require_memory(nghttp2_session_set_local_window_size(session_.get(), NGHTTP2_FLAG_NONE, stream.id, window));
}

void Connection::watch_large_messages(Time now)
{
	const std::lock_guard lock(mutex_);
	expects_large_ = false;
	for (const auto &named : streams_) {
		Stream &stream = *named.second;
		if (stream.outgoing.claim)
			watch_large_answer(stream, now);
		if (!stream.is_large_message())
			continue;
		if (stream.pace.lags(now) && offer_.memory->bodies.waiting() > 0)
			respond(stream, {GrpcCode::kUnavailable, scheduling::RequestMemory::kTooSlow});
		else
			admit_message(stream);
	}
	flush();
}

/* The reset cannot leave while the socket is full, so the memory is freed here. The library asks a stream that is
 * being reset for no more data. */
void Connection::watch_large_answer(Stream &stream, Time now)
{
	expects_large_ = true;
	if (!stream.pace.lags(now) || offer_.memory->running.budget.waiting() == 0)
		return;
	require_memory(nghttp2_submit_rst_stream(session_.get(), NGHTTP2_FLAG_NONE, stream.id, NGHTTP2_ENHANCE_YOUR_CALM));
	std::string().swap(stream.outgoing.framed);
	stream.sent = 0;
	stream.outgoing = {GrpcCode::kUnavailable};
}

void Connection::end_request(Stream &stream)
{
	stream.has_request_ended = true;
	if (stream.state == Stream::State::kReflection)
		nghttp2_session_resume_data(session_.get(), stream.id);
	if (stream.state != Stream::State::kMessage)
		return;
	if (!has_whole_message(stream.call->framed))
		return respond(stream, {GrpcCode::kInternal, "the call ended without a whole message"});
	stream.state = Stream::State::kHandled;
	stream.call->since = std::chrono::steady_clock::now();
	arrived_.push_back(stream.call);
}

/* ---- responses ---- */

void Connection::answer(const Incoming &call, Outgoing outgoing)
{
	const std::lock_guard lock(mutex_);
	if (Stream *stream = find(call.stream); stream && !is_over_) {
		respond(*stream, std::move(outgoing));
		flush();
	}
}

/* An error is one block of headers. */
void Connection::respond(Stream &stream, Outgoing outgoing)
{
	stream.state = Stream::State::kAnswered;
	stream.call.reset();
	stream.outgoing = std::move(outgoing);
	if (stream.outgoing.claim) {
		stream.pace.start();
		expects_large_ = true;
	}
	if (stream.outgoing.code == GrpcCode::kOk)
		return begin_response(stream);
	stream.outgoing.text = status_message(stream.outgoing.text);
	HeaderList headers;
	headers.add_opening(stream.outgoing);
	headers.add_status(stream.outgoing);
	require_memory(nghttp2_submit_response(session_.get(), stream.id, headers.data(), headers.size(), nullptr));
}

void Connection::begin_response(Stream &stream)
{
	HeaderList headers;
	headers.add_opening(stream.outgoing);
	const nghttp2_data_provider provider{{}, Callbacks::provide};
	require_memory(nghttp2_submit_response(session_.get(), stream.id, headers.data(), headers.size(), &provider));
}

/* Only once the previous response has left, since a few bytes can ask for a large one. */
void Connection::reflect_next(Stream &stream)
{
	const std::string_view framed = stream.call->framed;
	stream.outgoing = {};
	stream.sent = 0;
	if (!has_whole_message(framed)) {
		if (stream.has_request_ended)
			stream.state = Stream::State::kAnswered;
		return;
	}
	std::string buffer;
	const Unpacked request = unpack(framed, stream.call->headers, kMaxReflectionBytes, &buffer);
	if (request.refusal.code != GrpcCode::kOk) {
		stream.outgoing = {request.refusal.code, status_message(request.refusal.text)};
		stream.state = Stream::State::kAnswered;
		return;
	}
	const std::string response = answer_reflection(offer_.services, std::string(request.message));
	stream.outgoing.framed = prefix_for(static_cast<uint32_t>(response.size())) + response;
	stream.call->framed.erase(0, kPrefixBytes + read_prefix(framed).length);
}

void Connection::send_trailers(Stream &stream)
{
	HeaderList trailers;
	trailers.add_status(stream.outgoing);
	require_memory(nghttp2_submit_trailer(session_.get(), stream.id, trailers.data(), trailers.size()));
}

} /* namespace vecext::api::grpc */
