/*
 * pool.cpp: see pool.h.
 */
#include "postgres/pool.h"

#include <sys/resource.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <thread>
#include <utility>

#include "base/scheduling/lanes.h"
#include "postgres/disk_room.h"
#include "postgres/fail_fast.h"
#include "postgres/session_wait.h"
#include "postgres/sql_error.h"
#include "postgres/wanted_while.h"
#include "tracing/span.h"

namespace vecext::postgres {

namespace {

using Clock = std::chrono::steady_clock;

constexpr auto kRetryPause = std::chrono::milliseconds(50);
constexpr auto kGlance = std::chrono::milliseconds(50); /* at whether a call is still wanted */

/* A connection that has been idle for less is taken to be open: a call that finds out
 * otherwise is run again. */
constexpr auto kSurelyOpen = std::chrono::seconds(1);

constexpr auto kLongestIdleBehindPooler = std::chrono::seconds(2);

/* What this thread used last, perhaps gone by now: the same thread and backend again
 * find in a core's caches what they left there. */
thread_local const Connection *last_used = nullptr;

[[noreturn]] void timed_out()
{
	throw model::Error(model::ErrorKind::kTimeout, "no connection to PostgreSQL became free in time");
}

/* Releases the lock meanwhile, since the condition may take others. */
void leave_if_unwanted(std::unique_lock<std::mutex> &lock)
{
	lock.unlock();
	const bool has_ended = WantedWhile::has_ended();
	lock.lock();
	if (has_ended)
		throw Unwanted();
}

/* What is not allowed stays as it is. Where Linux's autogroups are on, processes of a
 * session are weighed together, and each backend is a session: there the group's value
 * counts, not the process's. False when it is to be tried again: of those without
 * rights, Linux lets one in a tenth of a second change a group. */
bool lower_priority(pid_t backend, int niceness)
{
	setpriority(PRIO_PROCESS, static_cast<id_t>(backend), niceness);
	std::FILE *group = std::fopen(("/proc/" + std::to_string(backend) + "/autogroup").c_str(), "w");
	if (!group)
		return true;
	std::fprintf(group, "%d", niceness);
	return std::fclose(group) == 0 || errno != EAGAIN;
}

bool ends_within_pause(Deadline deadline)
{
	return FailFast::holds() || deadline.is_over() || Clock::now() + kRetryPause >= deadline.time;
}

} /* namespace */

Pool::Pool(PoolSettings settings) : settings_(std::move(settings)), seats_(settings_.cores)
{
	if (settings_.update_niceness > 0)
		updates_.reset(new Pool(settings_, settings_.update_niceness));
}

/* Updates run where there is room. */
Pool::Pool(PoolSettings settings, int niceness) : settings_(std::move(settings)), niceness_(niceness), seats_({}) {}

Result Pool::execute(Deadline deadline, const std::string &sql, const Parameters &parameters)
{
	return run(deadline, [&](Connection &connection) { return connection.execute(sql, parameters, deadline); });
}

scheduling::Permit Pool::search_permit(Deadline deadline) const
{
	if (!settings_.searches)
		return nullptr;
	const tracing::Wait wait("connection");
	if (scheduling::Permit permit = settings_.searches->take(deadline))
		return permit;
	throw model::Error(model::ErrorKind::kTimeout, "none of the max_search_threads became free in time");
}

Extension Pool::extension()
{
	if (const Extension *known = extension_)
		return *known;
	const Extension found = run(kNoDeadline, [](Connection &connection) { return connection.extension(); });
	const std::lock_guard lock(mutex_);
	if (found.types.point_id && !extension_)
		extension_ = &extensions_.emplace_front(found);
	return found;
}

void Pool::drop_idle()
{
	if (updates_)
		updates_->drop_idle();
	const std::lock_guard lock(mutex_);
	close_idle();
	extension_ = nullptr;
}

void Pool::close_idle()
{
	for (const Member &member : idle_)
		forget(member.backend);
	idle_.clear();
}

/* Behind a pooler, idle_ is a stack. So the first one has been idle longest. */
void Pool::release_sessions()
{
	const auto is_spare = [&] {
		return idle_.size() > 1 && Clock::now() - idle_.front().used > kLongestIdleBehindPooler;
	};
	while (!idle_.empty() && (SessionWait::claim_overdue(settings_.conninfo) || is_spare())) {
		forget(idle_.front().backend);
		idle_.erase(idle_.begin());
	}
}

void Pool::check_sessions(std::function<void(Connection &)> check)
{
	if (updates_)
		updates_->check_sessions(check);
	const std::lock_guard lock(mutex_);
	check_ = std::move(check);
}

void Pool::end_calls()
{
	if (updates_)
		updates_->end_calls();
	ending_ = true;
}

void Pool::refuse_at_end() const
{
	if (ending_)
		throw model::Error(model::ErrorKind::kUnavailable, "vecextd shuts down");
}

std::set<pid_t> Pool::backends()
{
	const std::lock_guard lock(mutex_);
	return backends_;
}

void Pool::prefer_first_cores(bool preferred)
{
	const std::lock_guard lock(mutex_);
	seats_.prefer_first_half(preferred);
}

void Pool::free_overdue_seats()
{
	const std::lock_guard lock(mutex_);
	seats_.free_overdue(Clock::now());
}

/* The one that waits takes over the seats of slow statements. That closes the seats where a disk is the limit. */
size_t Pool::useful_width()
{
	const std::lock_guard lock(mutex_);
	const bool takes_turns = seats_.size() > 0 && !seats_.are_closed(Clock::now());
	return takes_turns ? std::min(seats_.size() + 1, settings_.size) : settings_.size;
}

bool Pool::is_busy()
{
	const std::lock_guard lock(mutex_);
	return taken_ > 0;
}

model::ConnectionCounts Pool::connection_counts()
{
	const model::ConnectionCounts others = updates_ ? updates_->connection_counts() : model::ConnectionCounts();
	const std::lock_guard lock(mutex_);
	return {others.idle + idle_.size(), others.used + taken_ + spares_, others.most + settings_.size};
}

Deadline Pool::until_patience_ends(Deadline deadline) const
{
	return deadline.not_after(Clock::now() + settings_.patience);
}

Pool::Taken Pool::acquire(Deadline deadline, Deadline give_up)
{
	calls_++;
	refuse_at_end();
	Taken taken;
	const tracing::Wait wait("connection");
	std::unique_lock lock(mutex_);
	wait_for_place(lock, deadline, &taken);
	const bool is_brought = take_idle(lock, &taken);
	if (!taken.member.connection) {
		try {
			taken.member = connect(give_up);
		} catch (...) {
			give_back(std::move(taken));
			throw;
		}
	}
	if (taken.seat && (is_brought || bring(&taken)))
		taken.stood = seats_.sit(*taken.seat);
	else if (std::exchange(taken.member.core, std::nullopt))
		seats_.set_free(taken.member.backend);
	if (niceness_ > 0)
		lower_priorities();
	if (scheduling::AddsRows::holds())
		begin_growth(taken.member.backend);
	return taken;
}

/* False if another has taken the seat over meanwhile, since to connect takes a while, or if the backend cannot be
 * moved. A thread that sat alone would only lose its choice of cores. */
bool Pool::bring(Taken *taken)
{
	const std::lock_guard lock(mutex_);
	if (!seats_.bring(*taken->seat, taken->member.backend, false))
		return false;
	taken->member.core = seats_.core_of(*taken->seat);
	return true;
}

void Pool::lower_priorities()
{
	const std::lock_guard lock(mutex_);
	while (!to_lower_.empty() && lower_priority(to_lower_.back(), niceness_))
		to_lower_.pop_back();
}

/* Its number may soon be another process's. */
void Pool::forget(pid_t backend)
{
	backends_.erase(backend);
	std::erase(to_lower_, backend);
}

/* Until there is a connection to be had and, where there are seats, one of them. */
void Pool::wait_for_place(std::unique_lock<std::mutex> &lock, Deadline deadline, Taken *taken)
{
	if (line_.lets_pass(Clock::now()) && take_place(&taken->seat))
		return;
	scheduling::WaitingLine::Place place(&line_, Clock::now());
	while (!place.is_first() || !take_place(&taken->seat)) {
		refuse_at_end();
		if (deadline.is_over())
			timed_out();
		if (scheduling::Permits *right = scheduling::Worker::spare_connection(); right && offers_spare()) {
			lock.unlock();
			scheduling::Permit spare = right->take(deadline.not_after(Clock::now() + kGlance));
			lock.lock();
			if (!spare)
				leave_if_unwanted(lock);
			if (!spare || !offers_spare())
				continue;
			taken->spare = std::move(spare);
			spares_++;
			return;
		}
		const bool wants_seat = place.is_first() && taken_ < settings_.size;
		const auto look_again = Clock::now() + kGlance;
		place.wait(lock, std::min({deadline.time, look_again, wants_seat ? seats_.next_overdue() : look_again}));
		if (Clock::now() >= look_again)
			leave_if_unwanted(lock);
	}
}

bool Pool::offers_spare() const
{
	constexpr size_t kMostSpares = 8;
	return taken_ >= settings_.size && spares_ < kMostSpares &&
		   Clock::now() - last_progress_ >= scheduling::Lanes::kSlow;
}

/* Where there are no seats, or nobody is to take one, a connection is enough. */
bool Pool::take_place(std::optional<scheduling::Seats::Seat> *seat)
{
	if (taken_ >= settings_.size)
		return false;
	const auto now = Clock::now();
	if (seats_.size() > 0 && !seats_.are_closed(now)) {
		*seat = seats_.take(now);
		if (!*seat)
			return false;
	}
	if (taken_++ == 0)
		last_progress_ = now;
	return true;
}

/* Takes none if a new connection is to be made. It releases the lock, because the test of a connection is a system
 * call. True if the backend keeps to the seat's core already. */
bool Pool::take_idle(std::unique_lock<std::mutex> &lock, Taken *taken)
{
	for (auto nearest = nearest_idle(taken->seat); nearest != idle_.end(); nearest = nearest_idle(taken->seat)) {
		std::swap(*nearest, idle_.back());
		Member member = std::move(idle_.back());
		idle_.pop_back();
		const bool is_brought = taken->seat && member.core == seats_.core_of(*taken->seat) &&
								seats_.bring(*taken->seat, member.backend, true);
		lock.unlock();
		if ((seats_.size() > 0 && Clock::now() - member.used < kSurelyOpen) || member.connection->is_usable()) {
			taken->member = std::move(member);
			return is_brought;
		}
		lock.lock();
		forget(member.backend);
	}
	lock.unlock();
	return false;
}

/* The one that the calling thread used last, or whose backend keeps to the seat's core;
 * the end where such a one is yet to be made. */
std::vector<Pool::Member>::iterator Pool::nearest_idle(const std::optional<scheduling::Seats::Seat> &seat)
{
	const auto is_near = [&](const Member &member) {
		return seat ? member.core == seats_.core_of(*seat) : member.connection.get() == last_used;
	};
	const auto found = std::find_if(idle_.begin(), idle_.end(), is_near);
	if (found != idle_.end() || idle_.empty() ||
		(seat && taken_ + idle_.size() <= std::min(seats_.size(), settings_.size)))
		return found;
	/* Taking the backend of another core would move it back and forth, while this one stays unused. */
	const auto unseated = std::find_if(idle_.rbegin(), idle_.rend(), [](const Member &member) { return !member.core; });
	return std::prev(unseated == idle_.rend() ? idle_.end() : unseated.base());
}

std::unique_ptr<Connection> Pool::checked_connection(Deadline give_up, const std::atomic<bool> *ending)
{
	std::function<void(Connection &)> check;
	{
		const std::lock_guard lock(mutex_);
		check = check_;
	}
	const tracing::Within hidden({});
	for (;;) {
		refuse_at_end();
		try {
			auto connection = std::make_unique<Connection>(settings_.conninfo, give_up, ending);
			if (check)
				check(*connection);
			return connection;
		} catch (const ConnectionLost &error) {
			if (ends_within_pause(give_up))
				throw;
		}
		std::this_thread::sleep_for(kRetryPause);
	}
}

Pool::Member Pool::connect(Deadline give_up)
{
	Member member;
	member.connection = checked_connection(give_up, &ending_);
	member.backend = member.connection->backend();
	const std::lock_guard lock(mutex_);
	if (member.connection->is_pooled() && !releaser_.is_started())
		releaser_.start({"idle sessions", SessionWait::kOverdue}, [this] {
			const std::lock_guard releasing(mutex_);
			release_sessions();
		});
	backends_.insert(member.backend);
	if (niceness_ > 0)
		to_lower_.push_back(member.backend);
	return member;
}

std::shared_ptr<Connection> Pool::connect_for_long_work(const std::string &application, const std::atomic<bool> *stop)
{
	std::unique_ptr<Connection> connection =
		checked_connection(until_patience_ends({Deadline::Time::max(), stop}), stop);
	connection->configure_for_long_work(application);
	const int niceness = updates().niceness_;
	for (int attempt = 0; niceness > 0 && attempt < 10 && !lower_priority(connection->backend(), niceness); attempt++)
		std::this_thread::sleep_for(kRetryPause);
	const std::shared_ptr<void> counted = add_long_worker(connection->backend());
	return {connection.release(), [counted](const Connection *ended) { delete ended; }};
}

std::shared_ptr<void> Pool::add_long_worker(pid_t worker)
{
	std::unique_lock lock(mutex_);
	const auto place = long_workers_.insert(worker);
	lock.unlock();
	return {nullptr, [this, place](void *) {
				const std::lock_guard erasing(mutex_);
				long_workers_.erase(place);
			}};
}

std::set<pid_t> Pool::long_workers()
{
	const std::lock_guard lock(mutex_);
	return {long_workers_.begin(), long_workers_.end()};
}

/* The pool shrinks to its size once it moves again. */
bool Pool::keeps(const Taken &taken) const
{
	const Connection *connection = taken.member.connection.get();
	return connection && connection->is_idle() && connection->most_sent_bytes() <= settings_.most_kept_bytes &&
		   (taken.spare || taken_ + idle_.size() < settings_.size);
}

void Pool::give_back(Taken taken)
{
	Member &member = taken.member;
	if (scheduling::AddsRows::holds())
		end_growth(member.backend);
	{
		const std::lock_guard lock(mutex_);
		(taken.spare ? spares_ : taken_)--;
		if (!taken.spare && std::uncaught_exceptions() == 0)
			last_progress_ = Clock::now();
		const bool is_pooled = releaser_.is_started();
		last_used = is_pooled ? nullptr : member.connection.get();
		if (member.connection && member.connection->has_lost_server())
			close_idle(); /* each would make another call wait for the same server */
		if (taken.seat && !seats_.is_held(*taken.seat))
			member.core = std::nullopt;
		if (taken.seat)
			seats_.give_back(*taken.seat);
		if (keeps(taken)) {
			member.used = Clock::now();
			idle_.push_back(std::move(member));
		} else {
			forget(member.backend);
		}
		if (is_pooled)
			release_sessions();
		line_.call_first();
	}
	if (!taken.stood.empty())
		scheduling::Seats::stand_up(taken.stood);
}

void Pool::pause_after_loss(const model::Error &error, Deadline give_up)
{
	const bool is_loss = dynamic_cast<const ConnectionLost *>(&error) != nullptr;
	if (!is_loss || ends_within_pause(give_up))
		throw;
	std::this_thread::sleep_for(kRetryPause);
}

} /* namespace vecext::postgres */
