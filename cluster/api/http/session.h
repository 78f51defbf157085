/*
 * session.h: one connection: reads requests, has them handled, writes the answers.
 *
 * One thread at a time calls go_on(), whenever the socket is ready for what the
 * session waits for. Another thread watches its deadline: what it calls is marked.
 */
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "api/http/message.h"
#include "api/http/request_reader.h"
#include "api/http/socket.h"
#include "base/scheduling/request_memory.h"

namespace vecext::api::http {

struct Endpoint;
struct ServerOptions;

class Session {
public:
	using Clock = std::chrono::steady_clock;

	/* What it is given by reference outlives the session. While `draining`, each answer is
	 * the connection's last. */
	Session(int descriptor, std::shared_ptr<SSL_CTX> tls, const ServerOptions &options, const Endpoint &endpoint,
			const std::atomic<bool> &draining);

	Session(const Session &) = delete;
	Session &operator=(const Session &) = delete;

	int descriptor() const { return socket_.descriptor(); }

	/* As far as it goes without waiting for the other side. What to wait for next; kTurn:
	 * that an update may begin, for which go_on() is called with kUpdate; kOver: the
	 * session is to be destroyed; kMemory: that lacks_memory() turns false.
	 *
	 * Threads that stand in for busy workers pass kLiveness, which never blocks, or kReadiness,
	 * which blocks only in /readyz. They answer nothing but probes. They may get kReadiness or
	 * kWorker: that thread is to go on, without waiting for the socket. */
	enum class Wait : uint8_t { kRead, kWrite, kTurn, kMemory, kReadiness, kWorker, kOver };
	enum class Turn : uint8_t { kNone, kUpdate, kLiveness, kReadiness };
	Wait go_on(Turn turn = Turn::kNone);

	/* While it waits for a turn: whether it has done so for too long, or for nobody. Then go_on() refuses
	 * the update, once the socket can be written to. */
	bool gives_up_turn(Clock::time_point now);

	bool lacks_memory(Clock::time_point now) const;

	/* From the watching thread, while the session lives: makes the socket ready when
	 * the deadline has passed, or when it is idle and `draining`. */
	void watch(Clock::time_point now);

private:
	enum class Phase : uint8_t { kHandshake, kReading, kHandling, kWriting, kLingering };
	using Next = std::optional<Wait>; /* unset: the next phase goes on at once */

	Next hand_over(Turn turn, unsigned steps) const;
	Next shake_hands();
	Next read();
	bool admit_body();
	Wait before_waiting(Wait wait);
	void wait_for_bytes(uint64_t count);
	void become_ready_at(uint64_t count);
	void on_bytes(std::string_view bytes);
	void await_body();
	void refuse();
	void take_request();
	Next handle(Turn *turn);
	Response answer(Request &request);
	const std::atomic<bool> *watch_client();
	void begin_answer(Response response, const Request &request);
	void compress_body(Response &response, const Request &request);
	void append_framing(const Response &response);
	Next write();
	Next take_block();
	Next end_answer();
	void begin_end();
	Next linger();

	void set_deadline(std::chrono::seconds from_now);
	void clear_deadline();

	const ServerOptions &options_;
	const Endpoint &endpoint_;
	const std::atomic<bool> &draining_;
	Socket socket_;
	std::optional<scheduling::ByteBudget::Claim> claim_;          /* of a large body, until its answer */
	std::shared_ptr<scheduling::ByteBudget::Claim> answer_claim_; /* of a large answer, until it is sent */
	scheduling::Pace pace_, answer_pace_;
	RequestReader reader_;
	Phase phase_;
	Request request_;                       /* that is to be handled */
	std::string head_, body_;               /* of the answer that is written */
	size_t written_ = 0;                    /* of head_, then of body_ */
	std::shared_ptr<files::Source> source_; /* of further blocks for body_ */
	bool is_chunked_ = false;
	size_t lingered_ = 0;
	unsigned version_ = 11;
	bool keep_alive_ = false, continued_ = false;
	Clock::time_point turn_until_; /* when it gives up to wait for a turn */
	bool has_given_up_ = false, has_lacked_memory_ = false;
	scheduling::WaitingRoom::Place place_; /* of request_, while it waits for its turn */

	HangUp hang_up_;
	std::atomic<Clock::rep> deadline_;
	std::atomic<bool> idle_ = false, writing_ = false, expired_ = false, is_too_slow_ = false;
	std::atomic<bool> waits_for_many_ = false; /* the socket is not ready for less than wait_for_bytes() asked for */
};

} /* namespace vecext::api::http */
