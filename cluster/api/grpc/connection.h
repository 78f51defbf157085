/*
 * connection.h: one client's HTTP/2 connection, which turns bytes into calls and answers into bytes.
 *
 * Any thread may call any method. None waits for the client, and the lock is never held while a
 * handler runs. The socket must be watched edge-triggered, for reading and writing.
 *
 * It answers by itself what needs no handler: reflection, unknown methods, messages that are
 * too large, and streams that do not carry exactly one message.
 *
 * A stream's window takes only a small message. It opens for a large one once there is memory for that.
 */
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "api/error_status.h"
#include "api/http/socket.h"
#include "base/scheduling/request_memory.h"

struct nghttp2_session;

namespace vecext::api::grpc {

/* What all connections of a server serve. */
struct Offer {
	std::unordered_map<std::string_view, size_t> methods; /* by name, their places in the Router */
	std::vector<std::string> services;
	uint64_t max_message_bytes = 0;
	std::shared_ptr<scheduling::RequestMemory> memory = std::make_shared<scheduling::RequestMemory>();
};

/* The headers that count. Of several with one name, the first counts. */
struct CallHeaders {
	std::optional<std::string> path, content_type, timeout, encoding, accept_encoding;
	std::optional<std::string> api_key, authorization, affinity, traceparent, tracestate, request_id;
	std::optional<std::string> tracing_id, forwarded_for;
};

/* A call that has arrived whole. Only `gone` changes afterwards. */
struct Incoming {
	using Time = std::chrono::steady_clock::time_point;

	int32_t stream = 0;
	size_t method = 0;
	CallHeaders headers;
	std::string remote;                                 /* the client's IP address */
	std::optional<scheduling::ByteBudget::Claim> claim; /* of a large message */
	std::string framed;                                 /* one message behind its prefix */
	Time since, deadline = Time::max();
	std::atomic<bool> gone = false; /* its caller */
};

struct Outgoing {
	GrpcCode code = GrpcCode::kOk;
	std::string text{}, retry_after{};                      /* of an error */
	std::string framed{};                                   /* of a success */
	std::string_view http_status = "200";                   /* static storage */
	std::shared_ptr<scheduling::ByteBudget::Claim> claim{}; /* of a large answer */
};

/* A call's message without prefix and compression: a view into `framed` or `buffer`. Else `refusal` says why. */
struct Unpacked {
	std::string_view message{};
	Outgoing refusal{};
};
Unpacked unpack(std::string_view framed, const CallHeaders &headers, uint64_t limit, std::string *buffer);
uint64_t most_unpacked_bytes(const Incoming &call, uint64_t limit);

/* A guess from the start of the message, where clients put the collection's name. It may be "" or cut. */
std::string_view likely_collection(const Incoming &call);

/* Compresses a success with gzip if the call uses and accepts that. Accepting alone is not enough,
 * because most clients always do, and would pay for it with each search. */
Outgoing packed(Outgoing outgoing, const CallHeaders &headers);

class Connection {
public:
	using Time = std::chrono::steady_clock::time_point;
	using Calls = std::vector<std::shared_ptr<Incoming>>;

	/* Owns the descriptor. `tls`: null for a plain socket. `offer` outlives the connection. */
	Connection(int descriptor, std::shared_ptr<SSL_CTX> tls, const Offer &offer);
	~Connection();

	Connection(const Connection &) = delete;
	Connection &operator=(const Connection &) = delete;

	int descriptor() const { return socket_.descriptor(); }

	/* After an event of the socket. kUnfinished: it has had its share, and needs another event.
	 * kOver: it is closed, and all its callers are gone. */
	enum class Progress : uint8_t { kWaits, kUnfinished, kOver };
	enum class Event : uint8_t { kReady, kHangUp };
	Progress go_on(Event event, Calls *arrived);

	/* Does nothing if the caller has gone. */
	void answer(const Incoming &call, Outgoing outgoing);

	/* Tells the client to send no new calls. Those on their way are still taken, for a round trip or until
	 * watch() finds that too long (RFC 9113, 6.8). The connection ends after all that were taken. */
	void drain();

	/* Closes it if it has been silent from its start, or if it has ended. Closing makes the socket ready.
 * Also admits or refuses the large messages that are on their way, and ends large answers that are not read. */
	void watch(Time now);
	void close();

private:
	struct Stream;
	struct Callbacks;

	Progress receive(Event event);
	bool shake_hands();
	void renew_reflections();
	void flush();
	bool refill();
	void end();
	void refuse_new_calls();

	Stream *find(int32_t id);
	void begin_call(Stream &stream);
	void take_bytes(Stream &stream, std::string_view bytes);
	void admit_message(Stream &stream);
	void watch_large_answer(Stream &stream, Time now);
	void watch_large_messages(Time now);
	void end_request(Stream &stream);
	void respond(Stream &stream, Outgoing outgoing);
	void begin_response(Stream &stream);
	void reflect_next(Stream &stream);
	void send_trailers(Stream &stream);

	const Offer &offer_;
	std::mutex mutex_;
	int64_t reflections_left_ = 0; /* in this turn; below 0, some wait for the next */
	http::Socket socket_;
	std::unordered_map<int32_t, std::unique_ptr<Stream>> streams_;
	std::unique_ptr<nghttp2_session, void (*)(nghttp2_session *)> session_;
	Calls arrived_;
	std::string out_;
	size_t written_ = 0; /* of out_ */
	bool needs_handshake_, is_over_ = false;
	Time last_write_;
	std::atomic<bool> expects_large_ = false; /* messages; perhaps */
	std::atomic<Time> close_at_;
	std::atomic<Time> refuse_at_ = Time::max(); /* set between the two GOAWAY frames */
};

} /* namespace vecext::api::grpc */
