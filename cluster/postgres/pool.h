/*
 * pool.h: a bounded number of connections for all threads.
 *
 * A call takes a connection for its time and gives it back; when all are taken it
 * waits in line (waiting_line.h). With a server of this machine a call has a seat, too
 * (seats.h). Updates may have connections of their own, whose backends let others go
 * first. After a crash of the server the dead connections are replaced, and a call goes
 * on trying for `patience` before it throws kUnavailable.
 *
 * All connections may be waiting for one table's lock. So while the pool stands still, each lane of
 * requests (lanes.h) may use one spare connection beyond its size.
 *
 * Behind a pooler, an idle connection may hold a session that others need. So it is closed when a new connection
 * waits (session_wait.h). All but one are also closed after a few idle seconds.
 */
#pragma once

#include <sys/types.h>

#include <atomic>
#include <forward_list>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/database_figures.h"
#include "model/error.h"
#include "postgres/connection.h"
#include "base/scheduling/periodic_task.h"
#include "base/scheduling/permits.h"
#include "base/scheduling/seats.h"
#include "base/scheduling/waiting_line.h"

namespace vecext::postgres {

struct PoolSettings {
	std::string conninfo; /* as libpq takes it, URI or words */
	size_t size = 8;
	std::chrono::milliseconds patience{10'000};
	/* Above 0: updates have as many connections of their own, with backends of that
	 * niceness. Only for a server of this machine and user. */
	int update_niceness = 0;
	/* Where searches and their backends sit, under the same condition; none: anywhere. */
	std::vector<int> cores;
	std::function<void()> before_update;             /* expect_update(); may be empty */
	std::shared_ptr<scheduling::Permits> searches{}; /* null: no limit */
	size_t most_kept_bytes = SIZE_MAX; /* a connection that has sent more at once is closed, to free its buffers */
};

class Pool {
public:
	explicit Pool(PoolSettings settings);

	/* Calls `work` with a connection, again when it is lost meanwhile: `work` must
	 * allow to be run twice. */
	template <class Work> auto run(Deadline deadline, Work &&work)
	{
		const Deadline give_up = until_patience_ends(deadline);
		for (;;) {
			try {
				const Lease lease(this, deadline, give_up);
				return work(*lease.taken.member.connection);
			} catch (const model::Error &error) {
				pause_after_loss(error, give_up); /* rethrows what is no loss */
			}
		}
	}

	/* run() of one statement. */
	Result execute(Deadline deadline, const std::string &sql, const Parameters &parameters);

	/* A connection beside the pool, for work that takes minutes. It has the niceness of updates and no
	 * timeouts. Its calls are cancelled once `stop` is set, which outlives it. */
	std::shared_ptr<Connection> connect_for_long_work(const std::string &application, const std::atomic<bool> *stop);

	/* Counts a process or thread of this machine among long_workers() while the result lives. Precedence
	 * keeps those away from searches. The backends of connect_for_long_work() are counted by themselves. */
	[[nodiscard]] std::shared_ptr<void> add_long_worker(pid_t worker);
	std::set<pid_t> long_workers();

	/* Once it is installed. */
	Extension extension();
	TypeOids types() { return extension().types; }

	/* To be held during a read of points. Throws kTimeout. */
	[[nodiscard]] scheduling::Permit search_permit(Deadline deadline) const;

	/* What updates run in: another pool, or this one. */
	Pool &updates() { return updates_ ? *updates_ : *this; }

	/* The calling thread is about to wait for an update, perhaps for others' before. */
	void expect_update() const
	{
		if (settings_.before_update)
			settings_.before_update();
	}

	size_t size() const { return settings_.size; }
	/* How many calls of one request should run at a time. More would only wait for seats, and wake each other. */
	size_t useful_width();
	uint64_t calls() const { return calls_; } /* that have begun */

	/* Processes on the server's machine, but those of updates(). */
	std::set<pid_t> backends();

	bool is_busy();
	model::ConnectionCounts connection_counts(); /* with those of updates() */

	/* Whether seats are taken at the first half of the cores, if there are any. */
	void prefer_first_cores(bool preferred);

	/* Statements that take long no longer keep to a core. */
	void free_overdue_seats();

	const std::string &conninfo() const { return settings_.conninfo; }

	/* Closes what is idle: sessions look the extension up when they begin. */
	void drop_idle();

	/* From now on called with each new connection, before it is used; what it throws the
	 * call throws that wanted the connection. */
	void check_sessions(std::function<void(Connection &)> check);

	/* Grows when the server turns out to be another one, which may lack commits. Copies of its rows are then stale. */
	void note_failover() { failovers_++; }
	uint64_t failovers() const { return failovers_; }

	/* For good: cancels what runs, and no call begins. */
	void end_calls();

private:
	struct Member {
		std::unique_ptr<Connection> connection;
		pid_t backend = 0;
		std::optional<int> core; /* that the backend keeps to */
		std::chrono::steady_clock::time_point used;
	};

	/* A connection and, where there are seats, where its user sits. */
	struct Taken {
		Member member;
		std::optional<scheduling::Seats::Seat> seat;
		std::vector<int> stood;   /* the thread that sits, before; empty: it does not */
		scheduling::Permit spare; /* null for one of the pool's own places */
	};

	struct Lease {
		Pool *pool;
		Taken taken;

		Lease(Pool *owner, Deadline deadline, Deadline give_up) : pool(owner), taken(owner->acquire(deadline, give_up))
		{
		}
		Lease(const Lease &) = delete;
		Lease &operator=(const Lease &) = delete;
		~Lease() { pool->give_back(std::move(taken)); }
	};

	Pool(PoolSettings settings, int niceness);

	Deadline until_patience_ends(Deadline deadline) const;
	Taken acquire(Deadline deadline, Deadline give_up);
	void wait_for_place(std::unique_lock<std::mutex> &lock, Deadline deadline, Taken *taken);
	bool offers_spare() const;
	bool keeps(const Taken &taken) const;
	bool take_place(std::optional<scheduling::Seats::Seat> *seat);
	bool take_idle(std::unique_lock<std::mutex> &lock, Taken *taken);
	std::vector<Member>::iterator nearest_idle(const std::optional<scheduling::Seats::Seat> &seat);
	Member connect(Deadline give_up);
	std::unique_ptr<Connection> checked_connection(Deadline give_up, const std::atomic<bool> *ending);
	bool bring(Taken *taken);
	void lower_priorities();
	void forget(pid_t backend);
	void give_back(Taken taken);
	void close_idle();
	void release_sessions();
	void pause_after_loss(const model::Error &error, Deadline give_up);
	void refuse_at_end() const;

	PoolSettings settings_;
	const int niceness_ = 0; /* of the backends */
	std::unique_ptr<Pool> updates_;
	std::mutex mutex_;
	scheduling::WaitingLine line_;
	std::vector<Member> idle_;
	scheduling::Seats seats_;
	std::set<pid_t> backends_; /* of all connections */
	std::multiset<pid_t> long_workers_;
	std::atomic<uint64_t> calls_{0}, failovers_{0};
	size_t taken_ = 0, spares_ = 0;
	std::chrono::steady_clock::time_point last_progress_;
	std::function<void(Connection &)> check_; /* of check_sessions() */
	std::atomic<bool> ending_{false};
	std::vector<pid_t> to_lower_;             /* backends that do not have niceness_ yet */
	std::forward_list<Extension> extensions_; /* a reader without the lock may still copy an old one */
	std::atomic<const Extension *> extension_ = nullptr;
	scheduling::PeriodicTask releaser_; /* only behind a pooler; last, because it uses the others */
};

} /* namespace vecext::postgres */
