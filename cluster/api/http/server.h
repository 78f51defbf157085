/*
 * server.h: the HTTP/1.1 server. Reads requests whole, hands them to a Handler,
 * writes the answers.
 *
 * Threads: `threads` workers wait for sockets to become ready. The one that the
 * kernel wakes for a request reads, handles and answers it: it normally stays on one
 * thread. Handlers may block; while all workers are busy, further requests wait, and
 * updates already while three in four are busy with updates (update_turns.h): those
 * that wait for longer than they may are answered with 408, those for which there is no
 * room in the line with 503. A large body stays in the kernel until there is memory for it.
 * One more thread accepts connections and watches deadlines. While all workers are busy, it
 * also does handshakes, reads headers and answers /livez and /healthz. /readyz may wait for
 * PostgreSQL, so it then gets a thread of its own.
 *
 * It takes care of keep-alive and pipelining (answers in order), request bodies in
 * gzip or deflate, response compression, CORS, the size limit, timeouts of slow or
 * silent clients, malformed HTTP, HEAD, TLS with certificates read again, and of
 * ending in order: stop() lets running requests finish.
 */
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "api/http/message.h"
#include "base/files/tls_files.h"
#include "base/scheduling/request_memory.h"

namespace vecext::api::http {

struct ServerOptions {
	unsigned threads = 16; /* at least 1 */
	unsigned at_once = 0;  /* requests that do not take long; 0: as many as threads */
	uint64_t max_body_bytes = 32ull << 20;
	unsigned max_slow = 512; /* requests beside those of the workers (lanes.h) */
	std::shared_ptr<scheduling::RequestMemory> memory = std::make_shared<scheduling::RequestMemory>();
	bool cors = true;
	size_t compress_from_bytes = 16384;         /* smaller answers are not worth it */
	std::chrono::seconds idle_timeout{5};       /* between requests of a connection */
	std::chrono::seconds header_timeout{5};     /* for the header, from its first byte */
	std::chrono::seconds body_timeout{30};      /* for each next part of a body, in or out */
	std::chrono::seconds disconnect_timeout{5}; /* for the other side to close after us */
	std::chrono::seconds drain_timeout{30};     /* for running requests at the end */
};

struct Endpoint {
	std::string host;
	uint16_t port; /* 0: any free one */
	Handler handler;
	const files::TlsFiles *tls = nullptr; /* copied; none: plain HTTP */
	UpdatePatience update_patience{};     /* none: there are no updates */
	UploadGate upload_gate{};             /* none: there are no uploads */
	bool has_probes = false;              /* the handler serves /readyz, and never blocks in /livez and /healthz */
	std::string socket_file{};            /* a Unix socket in place of host and port; stop() removes it */
};

class Server {
public:
	explicit Server(const ServerOptions &options);
	~Server(); /* stops */

	/* Binds and serves. Returns the port. Throws std::runtime_error, naming address
	 * or file, when it cannot. */
	uint16_t listen(const Endpoint &endpoint);

	/* Accepts no more, closes idle connections, waits for running requests (at most
	 * drain_timeout), ends the threads. */
	void stop();

	/* From a handler that from now on waits: another request may begin in its place.
	 * Does nothing in other threads. */
	static void step_out();

private:
	class Impl;
	std::unique_ptr<Impl> impl_;
};

} /* namespace vecext::api::http */
