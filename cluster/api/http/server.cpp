/*
 * server.cpp: HTTP's part of a listener (listener.h).
 *
 * A session is armed for one event (EPOLLONESHOT), which one worker takes; it arms
 * the session again when it can go no further. So nothing in a session is locked
 * but what the watching thread looks at, and a request costs one wake-up, or none while
 * others wait.
 *
 * While no worker is free, the thread in front takes the events, in order to find the probes.
 * It puts the other sessions into a line, which workers serve first.
 */
#include "api/http/server.h"

#include <poll.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <list>
#include <unordered_map>

#include "api/http/listener.h"
#include "api/http/session.h"
#include "api/http/session_line.h"

namespace vecext::api::http {

namespace {

using Clock = std::chrono::steady_clock;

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
	}

	void watch(Clock::time_point now)
	{
		const std::lock_guard lock(mutex_);
		for (const auto &[session, owner] : sessions_)
			session->watch(now);
	}

	size_t count() const
	{
		const std::lock_guard lock(mutex_);
		return sessions_.size();
	}

private:
	mutable std::mutex mutex_;
	std::unordered_map<Session *, std::unique_ptr<Session>> sessions_;
};

} /* namespace */

class Server::Impl final : Listener::Protocol {
public:
	explicit Impl(const ServerOptions &given) : options(given)
	{
		if (!listener.arm(EPOLL_CTL_ADD, for_workers.descriptor(), {EPOLLIN, {.u64 = 0}}))
			throw std::runtime_error("cannot wait for HTTP's events");
		readiness = std::thread([this] { answer_readiness(); });
	}

	uint16_t listen(const Endpoint &endpoint)
	{
		const auto tls = endpoint.tls ? std::make_shared<TlsContext>(*endpoint.tls) : nullptr;
		const auto welcome = [this, kept = &endpoints.emplace_back(endpoint)](int client, TlsContext::Context context) {
			arm(sessions.add(std::make_unique<Session>(client, std::move(context), options, *kept, draining)),
				Session::Wait::kRead, EPOLL_CTL_ADD);
		};
		if (!endpoint.socket_file.empty())
			return listener.listen(unix_socket(endpoint.socket_file), tls, welcome);
		return listener.listen(bound_sockets(endpoint.host, endpoint.port, Addresses::kFirst), tls, welcome);
	}

	void stop()
	{
		if (draining.exchange(true))
			return;
		if (!listener.drain(options.drain_timeout))
			spdlog::warn("some requests did not end in time");
		listener.stop();
		for (const Endpoint &endpoint : endpoints)
			if (!endpoint.socket_file.empty())
				unlink(endpoint.socket_file.c_str());
		for_readiness.push(nullptr); /* wakes its thread */
		readiness.join();
	}

private:
	/* ---- a worker ---- */

	void *take_handed_over() override { return for_workers.pop(); }

	/* And, after an update, sessions whose updates have waited for it. */
	void serve(epoll_event event) override
	{
		busy++;
		auto *session = static_cast<Session *>(event.data.ptr);
		finish_event(go_on(session, Session::Turn::kNone) == Session::Wait::kTurn ? updates.begin(session) : nullptr);
	}

	void take_over(bool has_update_turn) override { finish_event(has_update_turn ? updates.end() : nullptr); }

	/* `update` has its turn, or is null. */
	void finish_event(Session *update)
	{
		while (update && !listener.has_stopped()) {
			Listener::note_update_turn();
			const bool has_next = go_on(update, Session::Turn::kUpdate) == Session::Wait::kTurn;
			update = Listener::is_replaced() ? nullptr : updates.end(has_next ? update : nullptr);
		}
		if (!Listener::is_replaced())
			busy--;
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
		else if (wait == Session::Wait::kMemory)
			for_memory.push(session);
		else if (wait == Session::Wait::kOver)
			sessions.destroy(session);
		else if (wait != Session::Wait::kTurn)
			arm(session, wait, EPOLL_CTL_MOD);
		return wait;
	}

	/* Ends the session if that fails. */
	void arm(Session *session, Session::Wait wait, int operation)
	{
		const uint32_t events = EPOLLONESHOT | (wait == Session::Wait::kWrite ? EPOLLOUT : EPOLLIN);
		if (!listener.arm(operation, session->descriptor(), {events, {session}}))
			sessions.destroy(session);
	}

	/* ---- probes, while no worker is free ---- */

	bool lacks_workers() const { return busy == workers || for_workers.has_sessions(); }

	void stand_in()
	{
		std::vector<epoll_event> events(sessions.count() + 2); /* with the listener's own and the line's */
		for (const epoll_event &event : listener.take_events(events))
			if (auto *session = static_cast<Session *>(event.data.ptr))
				go_on(session, Session::Turn::kLiveness);
	}

	void answer_readiness()
	{
		while (!listener.has_stopped()) {
			pollfd line = {for_readiness.descriptor(), POLLIN, 0};
			poll(&line, 1, -1);
			if (Session *session = for_readiness.pop())
				go_on(session, Session::Turn::kReadiness);
		}
	}

	/* ---- the thread in front ---- */

	/* It does not stand in at each event: most requests of a busy server should still go straight to a worker. */
	Urgency watch(Clock::time_point now) override
	{
		if (lacks_workers())
			stand_in();
		sessions.watch(now);
		resume_bodies(now);
		for (Session *late : updates.take_out([&](Session &session) { return session.gives_up_turn(now); }))
			arm(late, Session::Wait::kWrite, EPOLL_CTL_MOD);
		if (!has_connections())
			return Urgency::kIdle;
		return lacks_workers() || for_memory.has_sessions() ? Urgency::kSoon : Urgency::kUsual;
	}

	void resume_bodies(Clock::time_point now)
	{
		std::vector<Session *> paused;
		while (Session *session = for_memory.pop())
			paused.push_back(session);
		for (Session *session : paused)
			(session->lacks_memory(now) ? for_memory : for_workers).push(session);
	}

	bool has_connections() override { return sessions.count() > 0; }

	const ServerOptions options;
	const unsigned workers = std::max(options.threads, 1u);
	scheduling::UpdateTurns<Session> updates{workers};
	std::atomic<bool> draining{false};
	std::list<Endpoint> endpoints; /* sessions refer to them */
	SessionList sessions;
	SessionLine for_workers, for_readiness, for_memory;
	std::atomic<unsigned> busy{0}; /* workers */
	std::thread readiness;
	Listener listener{*this, workers, options.at_once, options.max_slow}; /* last: its threads use the others */
};

Server::Server(const ServerOptions &options) : impl_(std::make_unique<Impl>(options)) {}

Server::~Server()
{
	stop();
}

uint16_t Server::listen(const Endpoint &endpoint)
{
	return impl_->listen(endpoint);
}

void Server::step_out()
{
	Listener::step_out();
}

void Server::stop()
{
	impl_->stop();
}

} /* namespace vecext::api::http */
