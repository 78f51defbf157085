/*
 * lanes.h: keeps slow requests from using up the workers of a server.
 *
 * Requests that may wait for the same thing, such as one table, share a lane. A thread that stays in a lane
 * for long is replaced: another thread becomes the worker, and it only finishes its request. A lane runs as
 * many requests as the server has workers, so replacements put no more load on what is already slow.
 */
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/scheduling/permits.h"

namespace vecext::scheduling {

class Worker;

class Lanes {
public:
	using Clock = std::chrono::steady_clock;
	static constexpr auto kSlow = std::chrono::milliseconds(250);

	/* A quarter of the replaced threads may wait in one lane. With `most_replaced` 0, there are no lanes. */
	Lanes(size_t workers, size_t most_replaced) : width_(workers), most_replaced_(most_replaced) {}

	/* The server calls this several times a second. */
	void replace_slow(Clock::time_point now);

private:
	friend class Worker;

	struct Lane {
		std::vector<Worker *> members;
		size_t running = 0;
		Clock::time_point last_success = Clock::now();
		WaitingLine line;
		Permits spare_connection{1};
	};
	using ByName = std::map<std::string, Lane>;

	void replace(Worker &worker); /* if the limits allow it; with mutex_ held */

	const size_t width_, most_replaced_;
	std::mutex mutex_;
	ByName lanes_; /* those with members */
	std::atomic<size_t> replaced_ = 0;
};

/* A server's thread, from its start until it has been replaced and has answered its last request. */
class Worker {
public:
	/* Any thread may call `start_successor`. If it throws, this thread stays the worker. */
	Worker(Lanes &lanes, std::function<void()> start_successor);
	~Worker();

	/* Null outside a server. run_parallel() lends it to its helpers. */
	static Worker *&current();

	/* It changes only within a lane. */
	bool is_replaced() const { return is_replaced_; }

	/* Returns a flag that is set once the client has gone. The flag is up to date at that moment. */
	using ClientWatch = std::function<const std::atomic<bool> *()>;

	/* The server keeps one around each handler. The request leaves its lane at the end. */
	class Request {
	public:
		/* `socket` is the client's TCP connection, if that carries one request at a time. */
		explicit Request(ClientWatch watch, Lanes::Clock::time_point arrival = {}, int socket = -1);
		Request(const Request &) = delete;
		Request &operator=(const Request &) = delete;
		~Request() { leave_lane(has_succeeded); }

		bool has_succeeded = false;
	};

	/* These concern the calling thread's request. Outside a server they do nothing, or return null. */

	/* Waits for a turn. Does nothing within a lane. `name` is for errors, such as "reads of collection `c`".
	 * Throws kTimeout at `until` or if the client goes, and kUnavailable if the lane is full and stands still. */
	static void enter_lane(std::string name, Lanes::Clock::time_point until);
	static void leave_lane(bool has_succeeded);

	/* Some clients close their half of the connection and still read. So ask only around long waits. */
	static const std::atomic<bool> *watch_client();

	/* When the server had read the request. Now, if the server did not say. */
	static Lanes::Clock::time_point arrival();

	/* A time before the client can have given the request up. It holds even if this process was frozen meanwhile. */
	static Lanes::Clock::time_point sent_after();

	/* The lane's right to one connection beyond a pool that stands still. */
	static Permits *spare_connection();

private:
	friend class Lanes;

	void await_turn(std::unique_lock<std::mutex> &lock, Lanes::Clock::time_point until);

	Lanes &lanes_;
	const std::function<void()> start_successor_;
	ClientWatch watch_;
	Lanes::ByName::value_type *lane_ = nullptr;
	Lanes::Clock::time_point arrival_, since_;
	int socket_ = -1;
	bool has_turn_ = false;
	std::atomic<bool> is_replaced_ = false;
};

} /* namespace vecext::scheduling */
