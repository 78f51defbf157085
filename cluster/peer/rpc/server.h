/*
 * server.h: a gRPC server for bytes that judges a call before it reads a message.
 *
 * Messages may have up to 2 GiB, but a refused or waiting call holds no more than its
 * HTTP/2 window. The public API's server (api/grpc/server.h) reads a request first and
 * limits its size instead.
 *
 * The thread that receives a call also runs it. A pool is a limit on how many of its calls
 * run at a time; further ones wait in order, without a thread. Threads start on demand.
 */
#pragma once

#include <functional>
#include <memory>
#include <string_view>
#include <variant>
#include <vector>

#include "base/files/tls_files.h"
#include "peer/rpc/call.h"

namespace vecext::rpc {

struct ServerOptions {
	std::string host{};
	uint16_t port = 0; /* 0: any free one */
	std::optional<files::TlsFiles> tls{};
	std::vector<unsigned> pools{};                /* how many calls each runs at a time */
	std::chrono::milliseconds silence_timeout{0}; /* as in ClientOptions */
};

/* The views and the deadline's flag are valid until the call's work returns. Streams do not use the flag. */
struct Arrival {
	std::string_view method, header;
	std::string ip;
	Deadline deadline;
};

using Answer = std::function<std::string(std::string_view request)>;
using Converse = std::function<void(Stream &)>;

struct Route {
	size_t pool = 0;
	std::variant<Answer, Converse> work; /* an exception becomes the status kInternal */
};

/* Must not wait. Throws a Failure to refuse the call. */
using Admit = std::function<Route(const Arrival &)>;

class Server {
public:
	/* Binds and serves. Throws std::runtime_error, naming the address or file, when it cannot. */
	Server(const ServerOptions &options, Admit admit);
	~Server(); /* cancels all calls and waits for their work */

	Server(const Server &) = delete;
	Server &operator=(const Server &) = delete;

	uint16_t port() const;

	/* From now on the first `pools` pools refuse calls with kAborted. Waits for the calls that they
	 * have, and cancels the one-shot ones after `timeout`. */
	void drain(size_t pools, std::chrono::milliseconds timeout);

private:
	class Running;
	std::unique_ptr<Running> running_;
};

} /* namespace vecext::rpc */
