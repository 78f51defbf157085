/*
 * server.h: the gRPC server: connections, calls and threads around a Router.
 *
 * Threads: `threads` workers wait for sockets, as those of the HTTP server do. The one that
 * reads a call also runs it and writes its answer. At most `threads - 1` run handlers, and
 * three in four of those may run updates (update_turns.h). Further calls wait in order, so
 * one worker always sees connections and callers who go away, and answers health checks.
 * One more thread accepts connections and watches deadlines.
 *
 * HTTP/2 comes from nghttp2 (connection.h). The server of gRPC's own library would
 * double the CPU time that this process spends on a search.
 *
 * Beside the Router's methods there is server reflection.
 */
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

#include "api/grpc/router.h"
#include "base/files/tls_files.h"
#include "base/scheduling/request_memory.h"

namespace vecext::api::grpc {

struct ServerOptions {
	std::string host;
	uint16_t port = 0;     /* 0: any free one */
	unsigned threads = 16; /* at least 2 */
	unsigned at_once = 0;  /* calls that do not take long; 0: as many as threads */
	uint64_t max_message_bytes = 32ull << 20;
	unsigned max_slow = 512; /* requests beside those of the workers (lanes.h) */
	std::shared_ptr<scheduling::RequestMemory> memory = std::make_shared<scheduling::RequestMemory>();
	const files::TlsFiles *tls = nullptr;   /* copied; none: plain */
	std::chrono::seconds drain_timeout{30}; /* for running calls at the end */
};

class Server {
public:
	/* Binds and serves. Throws std::runtime_error, naming address or file, when it
	 * cannot. */
	Server(const ServerOptions &options, std::shared_ptr<const Router> router);
	~Server(); /* stops */

	Server(const Server &) = delete;
	Server &operator=(const Server &) = delete;

	uint16_t port() const;

	/* Lets running calls end, and refuses new ones. After drain_timeout their callers
	 * are given up. */
	void stop();

private:
	class Running;
	std::unique_ptr<Running> running_;
};

} /* namespace vecext::api::grpc */
