/*
 * session_wait.h: tells the pools of this process that a new connection is waiting for a session.
 *
 * A pooler in session mode queues a new client until another one disconnects. So a pool closes one connection for
 * each that waits. Closing more would multiply the reconnects behind a busy pooler in transaction mode.
 * Safe to use from many threads.
 */
#pragma once

#include <chrono>
#include <string>

namespace vecext::postgres {

class SessionWait {
public:
	static constexpr std::chrono::milliseconds kOverdue{100};

	/* It lives until the connection has its first answer. */
	explicit SessionWait(std::string conninfo);
	~SessionWait();

	SessionWait(const SessionWait &) = delete;
	SessionWait &operator=(const SessionWait &) = delete;

	/* True once for each overdue wait with this connection string. The caller must then close a connection. */
	static bool claim_overdue(const std::string &conninfo);

private:
	const std::string conninfo_;
	const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
};

} /* namespace vecext::postgres */
