/*
 * lanes.cpp: see lanes.h.
 */
#include "base/scheduling/lanes.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <system_error>
#include <utility>

#include "model/error.h"

namespace vecext::scheduling {

void Lanes::replace_slow(Clock::time_point now)
{
	const std::lock_guard lock(mutex_);
	for (const auto &named : lanes_)
		for (Worker *worker : named.second.members)
			if (now - worker->since_ >= kSlow)
				replace(*worker);
}

/* A request that runs cannot be refused any more. So those that wait must leave threads for it. */
void Lanes::replace(Worker &worker)
{
	if (worker.is_replaced_ || replaced_ >= most_replaced_)
		return;
	if (!worker.has_turn_) {
		const auto waits_replaced = [](const Worker *other) { return other->is_replaced_ && !other->has_turn_; };
		const auto waiting = static_cast<size_t>(std::ranges::count_if(worker.lane_->second.members, waits_replaced));
		if (4 * waiting >= most_replaced_ || 4 * replaced_ >= 3 * most_replaced_)
			return;
	}
	try {
		worker.start_successor_();
	} catch (const std::system_error &) {
		return; /* the system has no thread left */
	}
	worker.is_replaced_ = true;
	replaced_++;
}

Worker::Worker(Lanes &lanes, std::function<void()> start_successor)
	: lanes_(lanes), start_successor_(std::move(start_successor))
{
	current() = this;
}

Worker::~Worker()
{
	current() = nullptr;
	lanes_.replaced_ -= is_replaced_;
}

Worker *&Worker::current()
{
	thread_local Worker *worker = nullptr;
	return worker;
}

Worker::Request::Request(ClientWatch watch, Lanes::Clock::time_point arrival, int socket)
{
	if (Worker *self = current()) {
		self->watch_ = std::move(watch);
		self->arrival_ = arrival;
		self->socket_ = socket;
	}
}

void Worker::enter_lane(std::string name, Lanes::Clock::time_point until)
{
	Worker *const self = current();
	if (!self || self->lane_ || self->lanes_.most_replaced_ == 0)
		return;
	std::unique_lock lock(self->lanes_.mutex_);
	auto &named = *self->lanes_.lanes_.try_emplace(std::move(name)).first;
	Lanes::Lane &lane = named.second;
	lane.members.push_back(self);
	self->lane_ = &named;
	self->since_ = Lanes::Clock::now();
	if (lane.members.size() > self->lanes_.width_)
		self->await_turn(lock, until);
	lane.running++;
	self->has_turn_ = true;
}

/* While the lane moves, a request beyond its limit keeps its worker. That slows the clients down without an error. */
void Worker::await_turn(std::unique_lock<std::mutex> &lock, Lanes::Clock::time_point until)
{
	constexpr std::chrono::milliseconds kLookAtClient{100}, kStandstill{2000};
	Lanes::Lane &lane = lane_->second;
	const model::Deadline deadline(until, watch_());
	for (WaitingLine::Place place(&lane.line, since_); !deadline.is_over();) {
		if (place.is_first() && lane.running < lanes_.width_)
			return;
		const auto now = Lanes::Clock::now();
		if (now - lane.last_success >= Lanes::kSlow)
			lanes_.replace(*this);
		if (now - lane.last_success >= kStandstill && !is_replaced_)
			throw model::Error(model::ErrorKind::kUnavailable,
							   "Too many " + lane_->first + " are waiting: try again later");
		place.wait(lock, std::min(until, now + kLookAtClient));
	}
	throw model::Error(model::ErrorKind::kTimeout, "the request timed out behind other " + lane_->first);
}

void Worker::leave_lane(bool has_succeeded)
{
	Worker *const self = current();
	if (!self || !self->lane_)
		return;
	const std::lock_guard lock(self->lanes_.mutex_);
	auto &named = *std::exchange(self->lane_, nullptr);
	Lanes::Lane &lane = named.second;
	std::erase(lane.members, self);
	lane.running -= std::exchange(self->has_turn_, false);
	if (has_succeeded)
		lane.last_success = Lanes::Clock::now();
	lane.line.call_first();
	if (lane.members.empty())
		self->lanes_.lanes_.erase(self->lanes_.lanes_.find(named.first));
}

const std::atomic<bool> *Worker::watch_client()
{
	return current() ? current()->watch_() : nullptr;
}

Lanes::Clock::time_point Worker::arrival()
{
	const Worker *self = current();
	return self && self->arrival_ != Lanes::Clock::time_point() ? self->arrival_ : Lanes::Clock::now();
}

/* The kernel knows when the connection was made or got its last answer, to one tick of its clock. */
Lanes::Clock::time_point Worker::sent_after()
{
	constexpr std::chrono::milliseconds kLongestTick{10};
	tcp_info state{};
	socklen_t size = sizeof(state);
	if (!current() || getsockopt(current()->socket_, IPPROTO_TCP, TCP_INFO, &state, &size) != 0)
		return Lanes::Clock::time_point::min();
	return std::min(arrival(),
					Lanes::Clock::now() - std::chrono::milliseconds(state.tcpi_last_data_sent) + kLongestTick);
}

Permits *Worker::spare_connection()
{
	/* Requests without a lane share two, since one of them may be a change of the locked collection. */
	static Permits without_lane{2};
	const Worker *self = current();
	if (!self)
		return nullptr;
	return self->lane_ ? &self->lane_->second.spare_connection : &without_lane;
}

} /* namespace vecext::scheduling */
