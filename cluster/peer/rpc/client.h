/*
 * client.h: calls to one gRPC server, as bytes, over TCP, TLS or a Unix socket.
 *
 * A client has no thread and never repeats a request. A call that finds no connection
 * makes one at once, without backoff: it fails fast while the server is down and succeeds
 * as soon as the server is back. Messages may have up to 2 GiB.
 *
 * Safe to use from many threads. Calls and streams may outlive their client.
 */
#pragma once

#include <memory>
#include <string_view>

#include "base/files/tls_files.h"
#include "peer/rpc/call.h"

namespace vecext::rpc {

struct ClientOptions {
	std::string address{};                /* "host:6335" or "[::1]:6335" */
	std::string socket_path{};            /* instead of an address; its directory may have any name and length */
	std::optional<files::TlsFiles> tls{}; /* the server's certificate must name the host */
	unsigned connections = 1;
	std::chrono::milliseconds connect_timeout{2000};
	/* Calls fail when the server ignores an HTTP/2 ping for so long. 0: no pings, which etcd limits. */
	std::chrono::milliseconds silence_timeout{0};
};

/* A call under way. Destroying it cancels the call and does not wait. For one thread at a time. */
class Pending {
public:
	virtual ~Pending() = default;

	/* Whether the call has ended by then, so that await() will not block. Does not throw its failure.
	 * A time in the past just looks. */
	virtual bool wait_until(Clock::time_point time) = 0;

	/* The answer; call it once. Throws Failure or NotSent. */
	virtual std::string await() = 0;
};

/* Methods are named "/package.Service/Method". `header` is for rpc::Server, which sees it
 * before it reads a message. */
class Client {
public:
	explicit Client(ClientOptions options); /* does not connect yet */

	/* Throws Failure or NotSent. */
	std::string call(std::string_view method, std::string request, Deadline deadline,
					 std::string_view header = {}) const;

	/* Never waits. Without a connection it begins to make one, and waiting for the call sends the request. */
	std::unique_ptr<Pending> start(std::string_view method, std::string request, Deadline deadline,
								   std::string_view header = {}) const;

	/* Throws NotSent. The deadline is for connecting only. Destroying the stream cancels it. */
	std::unique_ptr<Stream> open(std::string_view method, Deadline deadline = {}, std::string_view header = {}) const;

private:
	class Channels;
	class Request;
	std::shared_ptr<Channels> channels_;
};

} /* namespace vecext::rpc */
