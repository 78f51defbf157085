/*
 * listener.h: what the servers of HTTP and gRPC have in common: ports, threads and an orderly end.
 *
 * Workers wait on one epoll, and the one that gets an event serves it. The gate (gate.h) lets only
 * as many of them look for events as have cores. One more thread, the one in front, accepts
 * connections, reads certificates again, and lets the protocol watch its deadlines.
 * It also replaces the workers of slow requests (lanes.h).
 */
#pragma once

#include <sys/epoll.h>

#include <optional>
#include <span>
#include <thread>

#include "api/http/port.h"
#include "api/http/tls.h"
#include "base/scheduling/gate.h"
#include "base/scheduling/lanes.h"
#include "base/scheduling/thread_pool.h"

namespace vecext::api::http {

class Listener {
public:
	using Clock = std::chrono::steady_clock;

	/* The owner of the connections. It is called from the listener's construction until stop(). */
	class Protocol {
	public:
		virtual ~Protocol() = default;

		/* In workers. An event whose data is 0 is not served: it only makes a worker ask for a
		 * connection that was handed over. Such a connection is served before any event. */
		virtual void serve(epoll_event event) = 0;
		virtual void *take_handed_over() { return nullptr; }

		/* In the successor of a replaced worker: does what that one's serve() would have done after its request. */
		virtual void take_over(bool has_update_turn) = 0;

		/* In the thread in front. watch() returns how soon it needs the next call. */
		enum class Urgency : uint8_t { kIdle, kUsual, kSoon };
		virtual Urgency watch(Clock::time_point now) = 0;
		virtual void begin_draining() {} /* once the ports are closed */
		virtual bool has_connections() = 0;
	};

	/* Owns the descriptor of a new connection, also if it throws. The context is null without TLS. */
	using Welcome = std::function<void(int, TlsContext::Context)>;

	/* `at_once`: the workers that serve short requests at a time; 0 for all. */
	Listener(Protocol &protocol, unsigned workers, unsigned at_once, unsigned max_slow);
	~Listener() { stop(); }

	/* Returns the first socket's port. `tls` may be null. `welcome` lives as long as the listener. */
	uint16_t listen(std::vector<Descriptor> sockets, const std::shared_ptr<TlsContext> &tls, const Welcome &welcome);

	/* As epoll_ctl(). False if that fails. */
	bool arm(int operation, int descriptor, epoll_event event) const;

	/* Takes events from the workers, without waiting. Returns the part of `room` that it has filled. */
	std::span<epoll_event> take_events(std::span<epoll_event> room) const;

	/* In a worker that from now on waits: another may begin in its place. Does nothing in other threads. */
	static void step_out();

	/* In a worker: says what take_over() would be told, until the next event. */
	static void note_update_turn();

	/* Whether the calling thread was a worker and is to finish only its present request. */
	static bool is_replaced();

	/* Closes the ports, and waits for the connections to end. False if some outlast the timeout. */
	bool drain(Clock::duration timeout);

	/* Ends the threads, each after the event that it serves. This and drain() may be repeated. */
	void stop();
	bool has_stopped() const { return has_stopped_; }

private:
	struct Port {
		Descriptor socket;
		std::shared_ptr<TlsContext> tls;
		Welcome welcome;
	};

	void work(unsigned worker, std::optional<bool> inherited_turn);
	bool await_event(epoll_event *event);
	void run_front();
	void attend_ports(Protocol::Urgency urgency);
	void close_ports();

	Protocol &protocol_;
	scheduling::Gate gate_;
	scheduling::Lanes lanes_;
	const std::vector<int> cores_;
	const Descriptor epoll_;
	const Signal wake_workers_, wake_front_;
	std::mutex ports_mutex_;
	std::vector<Port> ports_;
	Clock::time_point drain_until_; /* set before is_draining_ */
	std::atomic<bool> is_draining_ = false, has_stopped_ = false;
	scheduling::ThreadPool workers_;
	std::thread front_;
};

} /* namespace vecext::api::http */
