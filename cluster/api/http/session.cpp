/*
 * session.cpp: see session.h.
 */
#include "api/http/session.h"

#include <poll.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <utility>

#include "api/error_status.h"
#include "api/http/compression.h"
#include "api/http/listener.h"
#include "api/http/server.h"
#include "base/scheduling/memory_account.h"

namespace vecext::api::http {

namespace {

constexpr size_t kReadBytes = 64 * 1024;
constexpr size_t kPlainPadding = 64;    /* simdjson reads that far behind a text */
constexpr size_t kTogether = 16 * 1024; /* a smaller body is sent with its header */
constexpr uint64_t kMostAwaited = 512 * 1024;
constexpr size_t kLingerBytes = 64 << 20;
constexpr unsigned kStandInSteps = 16; /* enough for a probe; then other connections get their share */
constexpr auto kNever = std::numeric_limits<Session::Clock::rep>::max();

/* What a worker reads into: a session that waits holds no buffer. */
std::array<char, kReadBytes> &read_buffer()
{
	thread_local std::array<char, kReadBytes> buffer;
	return buffer;
}

/* The parameter with its name, as in "timeout=5". "" if the query lacks it. */
std::string_view raw_parameter(std::string_view query, std::string_view start)
{
	for (size_t at = query.find(start); at != std::string_view::npos; at = query.find(start, at + 1))
		if (at == 0 || query[at - 1] == '&')
			return query.substr(at, query.find('&', at) - at);
	return {};
}

/* Memory is claimed before a request is routed, in the name of its collection or else of "". A COMMIT that holds
 * points has a name of its own, because the collection's updates keep their memory while they wait for it. */
std::string_view memory_holder(std::string_view path, std::string_view query)
{
	constexpr std::string_view kStart = "/collections/";
	if (const std::string_view commit = raw_parameter(query, "commit="); !commit.empty())
		return commit;
	path = path.starts_with(kStart) ? path.substr(kStart.size()) : "";
	return path.substr(0, path.find('/'));
}

std::string_view memory_holder(std::string_view target)
{
	const size_t mark = target.find('?');
	return memory_holder(target.substr(0, mark), mark == std::string_view::npos ? "" : target.substr(mark + 1));
}

/* In seconds, or 0. The handler refuses what is no number. */
uint64_t timeout_in_query(std::string_view query)
{
	constexpr std::string_view kName = "timeout=";
	uint64_t seconds = 0;
	if (const std::string_view given = raw_parameter(query, kName); !given.empty())
		std::from_chars(given.data() + kName.size(), given.data() + given.size(), seconds);
	return seconds;
}

/* Waits for memory, and puts the plain text of a compressed body into its place; a Response says why not. */
std::optional<Response> decode_body(Request &request, const ServerOptions &options, scheduling::MemoryAccount &account)
{
	const uint64_t limit = options.max_body_bytes;
	const std::optional<Coding> coding = coding_of(request.header("content-encoding"));
	if (!coding)
		return refusal(415, "Unsupported content encoding: only gzip and deflate are understood");
	const uint64_t plain_bytes = most_plain_bytes(request.body, *coding, limit);
	account.reserve_for_body(plain_bytes);
	if (*coding == Coding::kIdentity)
		return std::nullopt;
	if (request.upload)
		return refusal(415, "Unsupported content encoding: an upload cannot be compressed");
	std::string plain;
	plain.reserve(plain_bytes + kPlainPadding);
	switch (decompress(request.body, *coding, limit, plain)) {
	case Inflate::kDone:
		break;
	case Inflate::kCorrupt:
		return refusal(400, "Payload error: the compressed body is corrupt");
	case Inflate::kTooLarge:
		return too_large(std::nullopt, limit);
	}
	request.body = std::move(plain);
	return std::nullopt;
}

bool is_preflight(const Request &request)
{
	return request.method == Method::kOptions && !request.header("access-control-request-method").empty();
}

Response preflight(const Request &request)
{
	Response response;
	response.headers.emplace_back("access-control-allow-methods", "GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS");
	const std::string_view wanted = request.header("access-control-request-headers");
	response.headers.emplace_back("access-control-allow-headers", wanted.empty() ? "*" : std::string(wanted));
	response.headers.emplace_back("access-control-max-age", "3600");
	return response;
}

bool asks_for(const Request &request, std::string_view path)
{
	return (request.method == Method::kGet || request.method == Method::kHead) && request.path.starts_with(path) &&
		   request.path.find_first_not_of('/', path.size()) == std::string::npos;
}

/* Compression costs more than it saves, unless the answer crosses a network. A local proxy names its client. */
bool is_from_this_machine(const Request &request)
{
	constexpr std::string_view kHeadersOfProxies[] = {"forwarded", "via", "x-forwarded-for", "x-real-ip"};
	const std::string_view address = request.remote;
	return (address.empty() || address == "::1" || address.starts_with("127.") || address.starts_with("::ffff:127.")) &&
		   std::ranges::all_of(kHeadersOfProxies, [&](std::string_view name) { return request.header(name).empty(); });
}

bool has_body(unsigned status)
{
	return status >= 200 && status != 204 && status != 304;
}

void append_field(std::string &out, std::string_view name, std::string_view value)
{
	out.append(name).append(": ").append(value).append("\r\n");
}

bool is_ready(int descriptor, short events)
{
	pollfd socket{descriptor, events, 0};
	return poll(&socket, 1, 0) > 0;
}

} /* namespace */

Session::Session(int descriptor, std::shared_ptr<SSL_CTX> tls, const ServerOptions &options, const Endpoint &endpoint,
				 const std::atomic<bool> &draining)
	: options_(options), endpoint_(endpoint), draining_(draining), socket_(descriptor, std::move(tls)),
	  reader_(options.max_body_bytes, endpoint.upload_gate, socket_.remote()),
	  phase_(socket_.has_tls() ? Phase::kHandshake : Phase::kReading), deadline_(kNever)
{
	set_deadline(options.header_timeout);
	idle_ = phase_ == Phase::kReading;
}

Session::Wait Session::go_on(Turn turn)
{
	const bool stands_in = turn == Turn::kLiveness || turn == Turn::kReadiness;
	reader_.hold_bodies(stands_in);
	Next next;
	for (unsigned steps = 0; !next; steps++) {
		if (expired_)
			return Wait::kOver;
		if (const Next other = stands_in ? hand_over(turn, steps) : Next())
			return *other;
		switch (phase_) {
		case Phase::kHandshake:
			next = shake_hands();
			break;
		case Phase::kReading:
			next = read();
			break;
		case Phase::kHandling:
			next = handle(&turn);
			break;
		case Phase::kWriting:
			next = write();
			break;
		case Phase::kLingering:
			next = linger();
			break;
		}
	}
	return *next;
}

/* Bodies stay in the kernel until a worker is free, so waiting requests take little memory. */
Session::Next Session::hand_over(Turn turn, unsigned steps) const
{
	using State = RequestReader::State;
	if (phase_ == Phase::kReading && (reader_.state() == State::kHeld || reader_.state() == State::kBody))
		return Wait::kWorker;
	if (phase_ == Phase::kReading && steps >= kStandInSteps)
		return Wait::kRead;
	if (phase_ == Phase::kWriting && source_)
		return Wait::kWorker;
	if (phase_ != Phase::kHandling)
		return std::nullopt;
	if (!endpoint_.has_probes)
		return Wait::kWorker;
	if (asks_for(request_, "/readyz"))
		return turn == Turn::kReadiness ? Next() : Wait::kReadiness;
	return asks_for(request_, "/livez") || asks_for(request_, "/healthz") ? Next() : Wait::kWorker;
}

Session::Next Session::shake_hands()
{
	switch (socket_.shake_hands()) {
	case Socket::Status::kWantsRead:
		return Wait::kRead;
	case Socket::Status::kWantsWrite:
		return Wait::kWrite;
	case Socket::Status::kEnd:
		return Wait::kOver;
	case Socket::Status::kDone:
		break;
	}
	phase_ = Phase::kReading;
	set_deadline(options_.header_timeout);
	idle_ = true;
	return std::nullopt;
}

/* ---- requests ---- */

Session::Next Session::read()
{
	if (reader_.state() == RequestReader::State::kNothing && draining_) {
		begin_end();
		return std::nullopt;
	}
	if (reader_.state() == RequestReader::State::kHeld) {
		on_bytes({});
		return std::nullopt;
	}
	if (reader_.state() == RequestReader::State::kBody && (is_too_slow_ || !admit_body())) {
		if (!is_too_slow_ && !claim_->is_overdue(Clock::now()))
			return Wait::kMemory;
		reader_.refuse(
			refusal(503, is_too_slow_ ? scheduling::RequestMemory::kTooSlow : scheduling::RequestMemory::kRefusal));
		refuse();
		return std::nullopt;
	}
	auto &buffer = read_buffer();
	const Socket::Transfer got = socket_.read(buffer.data(), buffer.size());
	if (got.status == Socket::Status::kDone)
		on_bytes({buffer.data(), got.bytes});
	else if (got.status == Socket::Status::kEnd)
		begin_end();
	else
		return before_waiting(got.status == Socket::Status::kWantsRead ? Wait::kRead : Wait::kWrite);
	return std::nullopt;
}

/* Whether more of the body may be read. A chunked body may grow up to the limit. */
bool Session::admit_body()
{
	if (pace_.has_started() || reader_.known_bytes() <= options_.memory->small_bytes)
		return true;
	if (!claim_)
		claim_.emplace(options_.memory->bodies, reader_.missing() > 0 ? reader_.known_bytes() : options_.max_body_bytes,
					   memory_holder(reader_.target()));
	if (!claim_->is_granted()) {
		has_lacked_memory_ = true;
		clear_deadline();
		return false;
	}
	pace_.start();
	set_deadline(options_.body_timeout);
	return true;
}

bool Session::lacks_memory(Clock::time_point now) const
{
	return !claim_->is_granted() && !claim_->is_overdue(now);
}

/* Else each part of a large body would wake a worker, another one each time. */
Session::Wait Session::before_waiting(Wait wait)
{
	if (!socket_.has_tls() && reader_.state() == RequestReader::State::kBody && reader_.missing() > 0)
		wait_for_bytes(std::min(reader_.missing(), kMostAwaited));
	return wait;
}

/* A header has a time in all, a body one of silence. */
void Session::on_bytes(std::string_view bytes)
{
	using State = RequestReader::State;
	const State before = reader_.state();
	/* The upload gate and a file may block. That time is not the client's. */
	const Clock::rep deadline = deadline_.exchange(kNever);
	idle_ = false;
	pace_.count(bytes.size());
	const State state = reader_.feed(bytes);
	deadline_ = deadline;
	if (state == State::kComplete)
		take_request();
	else if (state == State::kRefused)
		refuse();
	else if (state == State::kBody)
		await_body();
	else if (state == State::kHeld)
		clear_deadline();
	else if (before != State::kHeader)
		set_deadline(options_.header_timeout);
}

void Session::await_body()
{
	set_deadline(options_.body_timeout);
	if (continued_ || !reader_.expects_continue())
		return;
	continued_ = true;
	/* So few bytes fit; who does not get them sends the body after a while. */
	socket_.write("HTTP/1.1 100 Continue\r\n\r\n", false);
}

void Session::wait_for_bytes(uint64_t count)
{
	waits_for_many_ = count > 1;
	become_ready_at(count);
}

void Session::become_ready_at(uint64_t count)
{
	const int bytes = static_cast<int>(count);
	setsockopt(descriptor(), SOL_SOCKET, SO_RCVLOWAT, &bytes, sizeof(bytes));
}

/* What is no request is answered as one of HTTP/1.1 and ends the connection. */
void Session::refuse()
{
	pace_.stop();
	keep_alive_ = false;
	version_ = 11;
	if (waits_for_many_)
		wait_for_bytes(1);
	begin_answer(reader_.refusal_of(), Request());
}

void Session::take_request()
{
	pace_.stop();
	clear_deadline();
	RequestReader::Taken taken = reader_.take();
	continued_ = false;
	keep_alive_ = taken.keep_alive && options_.idle_timeout.count() > 0;
	version_ = taken.version;
	if (waits_for_many_)
		wait_for_bytes(1);
	request_ = std::move(taken.request);
	phase_ = Phase::kHandling;
}

/* A turn is for one update: the next of a pipeline needs its own. */
Session::Next Session::handle(Turn *turn)
{
	if (Listener::is_replaced())
		return Wait::kWorker;
	place_.reset();
	const bool is_refused = std::exchange(has_given_up_, false) ||
							(std::exchange(has_lacked_memory_, false) && is_ready(descriptor(), POLLRDHUP));
	if (*turn == Turn::kNone && !is_refused && endpoint_.update_patience)
		if (const auto patience = endpoint_.update_patience(request_)) {
			place_ = claim_ ? nullptr : options_.memory->room.enter(request_.body.size());
			if (!claim_ && !place_) {
				begin_answer(refusal(503, scheduling::WaitingRoom::kRefusal), std::exchange(request_, {}));
				return std::nullopt;
			}
			request_.waits_since = Clock::now();
			turn_until_ = request_.waits_since + *patience;
			return Wait::kTurn;
		}
	if (*turn == Turn::kUpdate)
		*turn = Turn::kNone;
	Request request = std::exchange(request_, {});
	request.hang_up = &hang_up_;
	request.remote = socket_.remote();
	Response response =
		is_refused ? refusal(408, "Timeout: the update waited for others for too long") : answer(request);
	hang_up_.is_watched = false;
	begin_answer(std::move(response), request);
	return std::nullopt;
}

bool Session::gives_up_turn(Clock::time_point now)
{
	if (now < turn_until_ && !is_ready(descriptor(), POLLRDHUP))
		return false;
	has_given_up_ = writing_ = true;
	set_deadline(options_.body_timeout);
	return true;
}

Response Session::answer(Request &request)
{
	if (options_.cors && is_preflight(request))
		return preflight(request);
	try {
		scheduling::Worker::Request running([this] { return watch_client(); }, request.waits_since, descriptor());
		scheduling::MemoryAccount account(options_.memory->running, memory_holder(request.path, request.query));
		account.limit_waits(timeout_in_query(request.query));
		if (std::optional<Response> refused = decode_body(request, options_, account))
			return *std::move(refused);
		Response response = endpoint_.handler(request);
		running.has_succeeded = response.status < 400;
		answer_claim_ = account.close(response.source ? UINT64_MAX : 2 * response.body.size());
		return response;
	} catch (const model::Error &error) {
		return refusal(http_status(error.kind()), error.what());
	} catch (const std::exception &error) {
		spdlog::error("request {} failed: {}", request.path, error.what());
		return refusal(500, "Service internal error");
	}
}

const std::atomic<bool> *Session::watch_client()
{
	if (is_ready(descriptor(), POLLRDHUP))
		hang_up_.has_happened = true;
	return hang_up_.watch();
}

/* ---- answers ---- */

void Session::begin_answer(Response response, const Request &request)
{
	claim_.reset();
	const bool lacks_length = response.source && !response.source_length;
	if (draining_ || (lacks_length && version_ == 10))
		keep_alive_ = false;
	is_chunked_ = lacks_length && version_ != 10;
	head_ = version_ == 10 ? "HTTP/1.0 " : "HTTP/1.1 ";
	head_.append(std::to_string(response.status)).append(" ").append(status_text(response.status)).append("\r\n");
	if (response.body.size() >= options_.compress_from_bytes ||
		(lacks_length && response.content_type == "application/json"))
		compress_body(response, request);
	if (!response.content_type.empty())
		append_field(head_, "Content-Type", response.content_type);
	for (const auto &[name, value] : response.headers)
		append_field(head_, name, value);
	if (options_.cors && !request.header("origin").empty()) {
		append_field(head_, "Access-Control-Allow-Origin", "*");
		append_field(head_, "Access-Control-Expose-Headers", "*");
	}
	append_framing(response);
	head_ += "\r\n";

	body_.clear();
	if (has_body(response.status) && request.method != Method::kHead) {
		body_ = std::move(response.body);
		source_ = std::move(response.source);
	}
	if (body_.size() <= kTogether) {
		head_ += body_;
		body_.clear();
	}
	if (answer_claim_)
		answer_pace_.start();
	written_ = 0;
	phase_ = Phase::kWriting;
}

void Session::append_framing(const Response &response)
{
	if (!keep_alive_)
		append_field(head_, "Connection", "close");
	else if (version_ == 10)
		append_field(head_, "Connection", "keep-alive");
	if (is_chunked_)
		append_field(head_, "Transfer-Encoding", "chunked");
	else if (response.source_length)
		append_field(head_, "Content-Length", std::to_string(*response.source_length));
	else if (has_body(response.status) && !response.source)
		append_field(head_, "Content-Length", std::to_string(response.body.size()));
}

void Session::compress_body(Response &response, const Request &request)
{
	append_field(head_, "Vary", "accept-encoding");
	const Coding coding = preferred_coding(request.header("accept-encoding"));
	if (coding == Coding::kIdentity || !has_body(response.status) || is_from_this_machine(request))
		return;
	if (response.source)
		response.source = compressed_source(std::move(response.source), coding);
	else
		response.body = compress(response.body, coding);
	append_field(head_, "Content-Encoding", coding == Coding::kGzip ? "gzip" : "deflate");
}

Session::Next Session::write()
{
	while (written_ < head_.size() + body_.size()) {
		const bool in_head = written_ < head_.size();
		const std::string_view rest = in_head ? std::string_view(head_).substr(written_)
											  : std::string_view(body_).substr(written_ - head_.size());
		const Socket::Transfer sent = socket_.write(rest, in_head && !body_.empty());
		if (sent.status == Socket::Status::kEnd)
			return Wait::kOver;
		if (sent.status != Socket::Status::kDone) {
			writing_ = sent.status == Socket::Status::kWantsWrite;
			set_deadline(options_.body_timeout);
			return writing_ ? Wait::kWrite : Wait::kRead;
		}
		written_ += sent.bytes;
		answer_pace_.count(sent.bytes);
	}
	writing_ = false;
	return source_ ? take_block() : end_answer();
}

/* The worker is given back between blocks, so that a long download holds none. */
Session::Next Session::take_block()
{
	clear_deadline();
	Server::step_out();
	head_.clear();
	written_ = 0;
	if (!source_->next(&body_)) {
		source_.reset();
		body_.clear();
	}
	if (is_chunked_) {
		head_ = fmt::format("{:x}\r\n", body_.size());
		body_ += "\r\n";
	}
	writing_ = true;
	set_deadline(options_.body_timeout);
	return Wait::kWrite;
}

Session::Next Session::end_answer()
{
	std::string().swap(body_); /* an assignment would keep its memory */
	answer_pace_.stop();
	answer_claim_.reset();
	if (!keep_alive_) {
		begin_end();
		return std::nullopt;
	}
	phase_ = Phase::kReading;
	if (reader_.state() == RequestReader::State::kNothing) {
		set_deadline(options_.idle_timeout);
		idle_ = true;
		/* The next request has hardly come yet: not asked for, it wakes a worker. */
		return socket_.has_tls() ? Next() : Wait::kRead;
	}
	set_deadline(options_.header_timeout);
	on_bytes({}); /* the next request of a pipeline lies here */
	return std::nullopt;
}

/* ---- the end ---- */

/* Says that no more comes, then swallows what the other side still sends: a reset
 * would take the answer away from it before it is read. */
void Session::begin_end()
{
	idle_ = false;
	socket_.end_writing();
	set_deadline(options_.disconnect_timeout);
	phase_ = Phase::kLingering;
}

Session::Next Session::linger()
{
	auto &buffer = read_buffer();
	const Socket::Transfer got = socket_.drain(buffer.data(), buffer.size());
	if (got.status == Socket::Status::kWantsRead)
		return Wait::kRead;
	lingered_ += got.bytes;
	if (got.status == Socket::Status::kEnd || lingered_ > kLingerBytes)
		return Wait::kOver;
	return std::nullopt;
}

/* ---- time ---- */

void Session::set_deadline(std::chrono::seconds from_now)
{
	deadline_ = (Clock::now() + from_now).time_since_epoch().count();
}

void Session::clear_deadline()
{
	deadline_ = kNever;
}

/* A socket that is ready waits for a worker, not for its other side. One that waits for
 * many bytes may have got some, which counts. That it waits for many is the worker's to
 * say, which may be at it again. */
void Session::watch(Clock::time_point now)
{
	if (hang_up_.is_watched && is_ready(descriptor(), POLLRDHUP))
		hang_up_.has_happened = true;
	const auto is_silent = [this] { return !is_ready(descriptor(), writing_ ? POLLOUT : POLLIN); };
	if (now.time_since_epoch().count() >= deadline_ && waits_for_many_ && is_silent())
		become_ready_at(1);
	const bool holds_others_up = writing_ && answer_pace_.lags(now) && options_.memory->running.budget.waiting() > 0;
	if ((now.time_since_epoch().count() >= deadline_ || holds_others_up) && is_silent()) {
		expired_ = true;
		shutdown(descriptor(), SHUT_RDWR);
	} else if (pace_.lags(now) && options_.memory->bodies.waiting() > 0 && is_silent()) {
		is_too_slow_ = true;
		shutdown(descriptor(), SHUT_RD);
	} else if (draining_ && idle_) {
		shutdown(descriptor(), SHUT_RD);
	}
}

} /* namespace vecext::api::http */
