/*
 * timed_change.h: ends a client's change of metadata by its timeout.
 *
 * A change passes several mutexes and the locks of PostgreSQL, and then commits once. While a TimedChange lives, each
 * of these waits in its thread, and each statement of the Catalog, throws kTimeout at the deadline. The waits also end
 * when the client leaves. Nothing times out after the commit, so a change that throws kTimeout has not happened.
 *
 * The static functions concern the thread's TimedChange. Without one, as in a peer's reconciler, they have no limit.
 */
#pragma once

#include <functional>
#include <mutex>
#include <string>

#include "postgres/lock_holders.h"

namespace vecext::collection {

class TimedChange {
public:
	using Time = model::Deadline::Time;

	explicit TimedChange(Time until); /* a thread has at most one */
	~TimedChange();

	TimedChange(const TimedChange &) = delete;
	TimedChange &operator=(const TimedChange &) = delete;

	/* Calls `attempt` again while it fails for a lock. Each may wait twice as long as the one before, so that
	 * overlapping readers cannot keep a change out for ever. The thread must have a TimedChange. */
	static void repeat(const std::function<void()> &attempt);

	/* Waits until the applications' transactions that are in the way now have ended. A long wait is logged. */
	static void await_holders(postgres::Pool &pool, const postgres::WantedLocks &wanted);

	[[nodiscard]] static std::unique_lock<std::timed_mutex> lock(std::timed_mutex &mutex);

	/* To be called again and again during any other wait. `awaited` follows "waiting for" in the error. */
	static void keep_waiting(const std::string &awaited);

	static model::Deadline deadline(); /* for statements, which go on when the client leaves */
	static std::string lock_limit();   /* the SQL that begins the script of this attempt */

	/* Leaves time to commit or to undo work that has lasted until about the deadline. */
	static void allow_last_step();
	static void note_commit();

private:
	static inline thread_local TimedChange *current_ = nullptr;

	const Time began_ = std::chrono::steady_clock::now();
	Time until_;
	bool is_committed_ = false;
	std::chrono::milliseconds lock_limit_{1500}; /* above the default deadlock_timeout, after which autovacuum yields */
};

} /* namespace vecext::collection */
