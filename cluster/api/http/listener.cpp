/*
 * listener.cpp: see listener.h.
 */
#include "api/http/listener.h"

#include <poll.h>
#include <spdlog/spdlog.h>

#include <algorithm>

#include "base/scheduling/seats.h"

namespace vecext::api::http {

namespace {

constexpr int kPauseMilliseconds[] = {-1, 100, 25}; /* by urgency */
constexpr std::chrono::milliseconds kDrainingPause(10);

/* Where the calling thread works, if it is a listener's worker. */
thread_local scheduling::Gate *own_gate = nullptr;
thread_local unsigned own_number = 0;
thread_local bool has_update_turn = false;

} /* namespace */

Listener::Listener(Protocol &protocol, unsigned workers, unsigned at_once, unsigned max_slow)
	: protocol_(protocol), gate_(workers, at_once ? at_once : workers), lanes_(workers, max_slow),
	  cores_(scheduling::usable_cores()), epoll_(files::checked(epoll_create1(EPOLL_CLOEXEC), "create", "an epoll"))
{
	if (!arm(EPOLL_CTL_ADD, wake_workers_.get(), {EPOLLIN, {.u64 = 0}}))
		throw std::runtime_error("cannot wait for a server's events");
	try {
		for (unsigned i = 0; i < workers; i++)
			workers_.post([this, i] { work(i, std::nullopt); });
		front_ = std::thread([this] { run_front(); });
	} catch (const std::system_error &) {
		is_draining_ = true; /* there is no thread in front to wait for */
		stop();
		throw;
	}
}

uint16_t Listener::listen(std::vector<Descriptor> sockets, const std::shared_ptr<TlsContext> &tls,
						  const Welcome &welcome)
{
	const uint16_t port = port_of(sockets.front().get());
	const std::lock_guard lock(ports_mutex_);
	for (Descriptor &socket : sockets)
		ports_.push_back({std::move(socket), tls, welcome});
	wake_front_.raise();
	return port;
}

bool Listener::arm(int operation, int descriptor, epoll_event event) const
{
	return epoll_ctl(epoll_.get(), operation, descriptor, &event) == 0;
}

std::span<epoll_event> Listener::take_events(std::span<epoll_event> room) const
{
	return room.first(std::max(epoll_wait(epoll_.get(), room.data(), static_cast<int>(room.size()), 0), 0));
}

void Listener::step_out()
{
	if (own_gate && !is_replaced())
		own_gate->step_out(own_number);
}

void Listener::note_update_turn()
{
	has_update_turn = true;
}

bool Listener::is_replaced()
{
	const scheduling::Worker *worker = scheduling::Worker::current();
	return worker && worker->is_replaced();
}

bool Listener::drain(Clock::duration timeout)
{
	if (is_draining_)
		return true;
	drain_until_ = Clock::now() + timeout;
	is_draining_ = true;
	wake_front_.raise();
	front_.join();
	return !protocol_.has_connections();
}

void Listener::stop()
{
	drain({});
	has_stopped_ = true;
	wake_workers_.raise();
	gate_.close();
	workers_.join();
}

/* A successor goes on under the same number, in the middle of its predecessor's event. */
void Listener::work(unsigned worker, std::optional<bool> inherited_turn)
{
	own_gate = &gate_;
	own_number = worker;
	const scheduling::Worker self(lanes_, [this, worker, turn = &has_update_turn] {
		workers_.post([this, worker, has_turn = *turn] { work(worker, has_turn); });
	});
	if (inherited_turn) {
		scheduling::keep_on(0, cores_);
		protocol_.take_over(*inherited_turn);
	}
	for (epoll_event event{}; !self.is_replaced();) {
		gate_.end(worker);
		if (!gate_.enter(worker) || !await_event(&event))
			return;
		gate_.begin(worker);
		has_update_turn = false;
		protocol_.serve(event);
	}
}

/* False at the end. */
bool Listener::await_event(epoll_event *event)
{
	while (!has_stopped_) {
		*event = {0, {protocol_.take_handed_over()}};
		if (event->data.ptr || (epoll_wait(epoll_.get(), event, 1, -1) == 1 && event->data.u64 != 0))
			return true;
	}
	return false;
}

void Listener::run_front()
{
	for (auto urgency = Protocol::Urgency::kIdle; !is_draining_; urgency = protocol_.watch(Clock::now())) {
		attend_ports(urgency);
		lanes_.replace_slow(Clock::now());
	}
	close_ports();
	protocol_.begin_draining();
	while (protocol_.has_connections() && Clock::now() < drain_until_) {
		protocol_.watch(Clock::now());
		std::this_thread::sleep_for(kDrainingPause);
	}
}

void Listener::attend_ports(Protocol::Urgency urgency)
{
	std::vector<pollfd> sources = {{wake_front_.get(), POLLIN, 0}};
	std::unique_lock lock(ports_mutex_);
	for (const Port &port : ports_) {
		sources.push_back({port.socket.get(), POLLIN, 0});
		if (port.tls)
			urgency = std::max(urgency, Protocol::Urgency::kUsual);
	}
	lock.unlock();
	poll(sources.data(), sources.size(), kPauseMilliseconds[static_cast<size_t>(urgency)]);
	wake_front_.clear();
	lock.lock();
	for (size_t i = 1; i < sources.size(); i++) {
		const Port &port = ports_[i - 1];
		if (port.tls)
			port.tls->reload_if_due(Clock::now());
		try {
			if (sources[i].revents)
				accept_all(sources[i].fd,
						   [&](int client) { port.welcome(client, port.tls ? port.tls->current() : nullptr); });
		} catch (const std::exception &error) {
			spdlog::error("a connection failed: {}", error.what());
		}
	}
}

void Listener::close_ports()
{
	const std::lock_guard lock(ports_mutex_);
	for (Port &port : ports_)
		port.socket = Descriptor();
}

} /* namespace vecext::api::http */
