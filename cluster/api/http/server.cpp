/*
 * server.cpp: workers on one epoll.
 *
 * A session is armed for one event (EPOLLONESHOT), which one worker takes; it arms
 * the session again when it can go no further. So nothing in a session is locked
 * but what the watching thread looks at, and a request costs one wake-up, or none while
 * others wait: the gate (gate.h) lets only as many workers look for events as have cores.
 *
 * While no worker is free, the thread in front takes the events, in order to find the probes.
 * It puts the other sessions into a line, which workers serve first.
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

#include "base/scheduling/update_turns.h"
#include "base/scheduling/gate.h"
#include "api/http/port.h"
#include "api/http/session.h"
#include "api/http/session_line.h"
#include "api/http/tls.h"

namespace vecext::api::http {

namespace {

using Clock = std::chrono::steady_clock;

constexpr int kWatchMilliseconds = 100;

/* Not at each event: most requests of a busy server should still go straight to a worker. */
constexpr int kStandInMilliseconds = 25;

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

	size_t count() const
	{
		const std::lock_guard lock(mutex_);
		return sessions_.size();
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
	scheduling::Gate *gate = nullptr;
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
		epoll_ctl(epoll.get(), EPOLL_CTL_ADD, for_workers.descriptor(), &event);
		for (unsigned i = 0; i < workers_of(options); i++)
			workers.emplace_back([this, i] { work(i); });
		front = std::thread([this] { watch(); });
		readiness = std::thread([this] { answer_readiness(); });
	}

	/* ---- a worker ---- */

	static unsigned workers_of(const ServerOptions &options) { return std::max(options.threads, 1u); }

	void work(unsigned worker)
	{
		position = {&gate, worker};
		while (gate.enter(worker)) {
			Session *session = next_session();
			if (!session)
				return;
			busy++;
			gate.begin(worker);
			serve(session);
			gate.end(worker);
			busy--;
		}
	}

	/* Null at the end. The events of `end` and of the line name no session. */
	Session *next_session()
	{
		while (!ended) {
			if (Session *session = for_workers.pop())
				return session;
			epoll_event event{};
			if (epoll_wait(epoll.get(), &event, 1, -1) == 1 && event.data.ptr)
				return static_cast<Session *>(event.data.ptr);
		}
		return nullptr;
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

	/* Afterwards the session is another thread's, unless it waits for its turn. */
	Session::Wait go_on(Session *session, Session::Turn turn)
	{
		Session::Wait wait = Session::Wait::kOver;
		try {
			wait = session->go_on(turn);
		} catch (const std::exception &error) {
			spdlog::error("a connection failed: {}", error.what());
		}
		if (wait == Session::Wait::kWorker)
			for_workers.push(session);
		else if (wait == Session::Wait::kReadiness)
			for_readiness.push(session);
		else if (wait == Session::Wait::kOver || (wait != Session::Wait::kTurn && !arm(session, wait, EPOLL_CTL_MOD)))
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

	/* ---- probes, while no worker is free ---- */

	bool lacks_workers() const { return busy == workers_of(options) || for_workers.has_sessions(); }

	void stand_in()
	{
		std::vector<epoll_event> events(sessions.count() + 2); /* with `end` and the line */
		const int count = epoll_wait(epoll.get(), events.data(), static_cast<int>(events.size()), 0);
		for (int i = 0; i < count; i++)
			if (auto *session = static_cast<Session *>(events[i].data.ptr))
				go_on(session, Session::Turn::kLiveness);
	}

	void answer_readiness()
	{
		while (!ended) {
			pollfd sources[] = {{end.get(), POLLIN, 0}, {for_readiness.descriptor(), POLLIN, 0}};
			poll(sources, std::size(sources), -1);
			if (Session *session = for_readiness.pop())
				go_on(session, Session::Turn::kReadiness);
		}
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
			const int pause = lacks_workers() ? kStandInMilliseconds : kWatchMilliseconds;
			poll(sockets.data(), sockets.size(), needs_watch() ? pause : -1);
			uint64_t ignored;
			[[maybe_unused]] const ssize_t got = read(change.get(), &ignored, sizeof(ignored));
			const std::lock_guard lock(doors_mutex);
			for (const auto &door : doors)
				attend(*door);
			if (lacks_workers())
				stand_in();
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
		return sessions.count() > 0 ||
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
		door->service = {listener.handler, listener.update_patience, listener.upload_gate, listener.has_probes};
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
		readiness.join();
		for (std::thread &worker : workers)
			worker.join();
		workers.clear();
	}

	const ServerOptions options;
	scheduling::Gate gate;
	scheduling::UpdateTurns<Session> updates;
	std::atomic<bool> draining{false}, ended{false};
	std::atomic<uint64_t> waiting_bytes{0}; /* of updates that wait for their turn */
	Descriptor epoll, end, change;
	std::mutex doors_mutex;
	std::vector<std::unique_ptr<Door>> doors; /* stay until the end: sessions use the handlers */
	SessionList sessions;
	SessionLine for_workers, for_readiness;
	std::atomic<unsigned> busy{0}; /* workers */
	std::vector<std::thread> workers;
	std::thread front, readiness;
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
