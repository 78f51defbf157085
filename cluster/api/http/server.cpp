/*
 * server.cpp: workers on one epoll.
 *
 * A session is armed for one event (EPOLLONESHOT), which one worker takes; it arms
 * the session again when it can go no further. So nothing in a session is locked
 * but what the watching thread looks at, and a request costs one wake-up, or none while
 * others wait: the gate (gate.h) lets only as many workers look for events as have cores.
 */
#include "api/http/server.h"

#include <poll.h>
#include <spdlog/spdlog.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <mutex>
#include <stdexcept>
#include <thread>
#include <unordered_map>

#include "turns/update_turns.h"
#include "turns/gate.h"
#include "api/http/port.h"
#include "api/http/session.h"
#include "api/http/tls.h"

namespace vecext::api::http {

namespace {

using Clock = std::chrono::steady_clock;

constexpr int kWatchMilliseconds = 100;

/* A bound port and what is done with its connections. */
struct Door {
	Session::Service service;
	std::unique_ptr<TlsContext> tls; /* null: plain */
	Descriptor socket;
};

/* The open sessions. They are watched and taken out under its lock. */
class SessionList {
public:
	Session *add(std::unique_ptr<Session> session)
	{
		Session *added = session.get();
		const std::lock_guard lock(mutex_);
		sessions_.emplace(added, std::move(session));
		return added;
	}

	void destroy(Session *session)
	{
		std::unique_ptr<Session> ended; /* goes after the lock: to free a large upload takes long */
		const std::lock_guard lock(mutex_);
		ended = std::move(sessions_.extract(session).mapped());
		if (sessions_.empty())
			empty_.notify_all();
	}

	void watch()
	{
		const Clock::time_point now = Clock::now();
		const std::lock_guard lock(mutex_);
		for (const auto &[session, owner] : sessions_)
			session->watch(now);
	}

	bool empty() const
	{
		const std::lock_guard lock(mutex_);
		return sessions_.empty();
	}

	bool wait_until_empty(Clock::duration timeout)
	{
		std::unique_lock lock(mutex_);
		return empty_.wait_for(lock, timeout, [this] { return sessions_.empty(); });
	}

private:
	mutable std::mutex mutex_;
	std::condition_variable empty_;
	std::unordered_map<Session *, std::unique_ptr<Session>> sessions_;
};

/* Where the calling thread works, if it is a server's worker. */
struct Position {
	turns::Gate *gate = nullptr;
	unsigned worker = 0;
};
thread_local Position position;

} /* namespace */

struct Server::Impl {
	explicit Impl(const ServerOptions &given)
		: options(given), gate(workers_of(given), given.at_once ? given.at_once : workers_of(given)),
		  updates(workers_of(given)), epoll(checked(epoll_create1(EPOLL_CLOEXEC), "epoll")),
		  end(checked(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK), "eventfd")),
		  change(checked(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK), "eventfd"))
	{
		epoll_event event{EPOLLIN, {nullptr}};
		epoll_ctl(epoll.get(), EPOLL_CTL_ADD, end.get(), &event);
		for (unsigned i = 0; i < workers_of(options); i++)
			workers.emplace_back([this, i] { work(i); });
		front = std::thread([this] { watch(); });
	}

	/* ---- a worker ---- */

	static unsigned workers_of(const ServerOptions &options) { return std::max(options.threads, 1u); }

	void work(unsigned worker)
	{
		position = {&gate, worker};
		while (gate.enter(worker)) {
			epoll_event event{};
			while (epoll_wait(epoll.get(), &event, 1, -1) < 1) /* interrupted */
				;
			if (!event.data.ptr)
				return; /* `end` */
			gate.begin(worker);
			serve(static_cast<Session *>(event.data.ptr));
			gate.end(worker);
		}
	}

	/* And, after an update, sessions whose updates have waited for it. */
	void serve(Session *session)
	{
		if (go_on(session, Session::Turn::kNone) != Session::Wait::kTurn)
			return;
		session = updates.begin(session);
		while (session && !ended) {
			const bool has_next = go_on(session, Session::Turn::kUpdate) == Session::Wait::kTurn;
			session = updates.end(has_next ? session : nullptr);
		}
	}

	/* Afterwards the session is another worker's, unless it waits for its turn. */
	Session::Wait go_on(Session *session, Session::Turn turn)
	{
		Session::Wait wait = Session::Wait::kOver;
		try {
			wait = session->go_on(turn);
		} catch (const std::exception &error) {
			spdlog::error("a connection failed: {}", error.what());
		}
		if (wait == Session::Wait::kOver || (wait != Session::Wait::kTurn && !arm(session, wait, EPOLL_CTL_MOD)))
			sessions.destroy(session);
		return wait;
	}

	bool arm(Session *session, Session::Wait wait, int operation)
	{
		epoll_event event{};
		event.events = EPOLLONESHOT | (wait == Session::Wait::kWrite ? EPOLLOUT : EPOLLIN);
		event.data.ptr = session;
		return epoll_ctl(epoll.get(), operation, session->descriptor(), &event) == 0;
	}

	/* ---- the thread in front ---- */

	void watch()
	{
		while (!ended) {
			std::vector<pollfd> sockets{{change.get(), POLLIN, 0}};
			{
				const std::lock_guard lock(doors_mutex);
				for (const auto &door : doors)
					if (door->socket.get() >= 0)
						sockets.push_back({door->socket.get(), POLLIN, 0});
			}
			poll(sockets.data(), sockets.size(), needs_watch() ? kWatchMilliseconds : -1);
			uint64_t ignored;
			[[maybe_unused]] const ssize_t got = read(change.get(), &ignored, sizeof(ignored));
			const std::lock_guard lock(doors_mutex);
			for (const auto &door : doors)
				attend(*door);
			sessions.watch();
			refuse_late_updates();
		}
	}

	void refuse_late_updates()
	{
		const Clock::time_point now = Clock::now();
		for (Session *late : updates.take_out([&](Session &session) { return session.gives_up_turn(now); }))
			if (!arm(late, Session::Wait::kWrite, EPOLL_CTL_MOD))
				sessions.destroy(late);
	}

	bool needs_watch()
	{
		const std::lock_guard lock(doors_mutex);
		return !sessions.empty() ||
			   std::any_of(doors.begin(), doors.end(), [](const auto &door) { return door->tls != nullptr; });
	}

	void attend(Door &door)
	{
		if (door.tls)
			door.tls->reload_if_due(Clock::now());
		if (door.socket.get() >= 0)
			accept_all(door.socket.get(), [&](int connection) { welcome(door, connection); });
	}

	void welcome(const Door &door, int connection)
	{
		try {
			Session *session = sessions.add(std::make_unique<Session>(
				connection, door.tls ? door.tls->current() : nullptr, options, door.service, draining, waiting_bytes));
			if (!arm(session, Session::Wait::kRead, EPOLL_CTL_ADD))
				sessions.destroy(session);
		} catch (const std::exception &error) {
			spdlog::error("a connection failed: {}", error.what());
		}
	}

	/* ---- begin and end ---- */

	uint16_t listen(const Listener &listener)
	{
		auto door = std::make_unique<Door>();
		door->service = {listener.handler, listener.update_patience, listener.upload_gate};
		if (listener.tls)
			door->tls = std::make_unique<TlsContext>(*listener.tls);
		door->socket = bound_socket(listener.host, listener.port);
		const uint16_t port = port_of(door->socket.get());
		{
			const std::lock_guard lock(doors_mutex);
			doors.push_back(std::move(door));
		}
		wake(change);
		return port;
	}

	void stop()
	{
		draining = true;
		{
			const std::lock_guard lock(doors_mutex);
			for (const auto &door : doors)
				door->socket = Descriptor();
		}
		wake(change);
		if (!sessions.wait_until_empty(options.drain_timeout))
			spdlog::warn("some requests did not end in time");
		ended = true;
		wake(change);
		wake(end);
		gate.close();
		front.join();
		for (std::thread &worker : workers)
			worker.join();
		workers.clear();
	}

	const ServerOptions options;
	turns::Gate gate;
	turns::UpdateTurns<Session> updates;
	std::atomic<bool> draining{false}, ended{false};
	std::atomic<uint64_t> waiting_bytes{0}; /* of updates that wait for their turn */
	Descriptor epoll, end, change;
	std::mutex doors_mutex;
	std::vector<std::unique_ptr<Door>> doors; /* stay until the end: sessions use the handlers */
	SessionList sessions;
	std::vector<std::thread> workers;
	std::thread front;
};

Server::Server(const ServerOptions &options) : impl_(std::make_unique<Impl>(options)) {}

Server::~Server()
{
	stop();
}

uint16_t Server::listen(const Listener &listener)
{
	return impl_->listen(listener);
}

void Server::step_out()
{
	if (position.gate)
		position.gate->step_out(position.worker);
}

void Server::stop()
{
	if (!impl_->workers.empty())
		impl_->stop();
}

} /* namespace vecext::api::http */
