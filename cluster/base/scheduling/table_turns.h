/*
 * table_turns.h: a change of a collection's tables takes turns with index builds and with snapshots.
 *
 * CREATE INDEX CONCURRENTLY waits for transactions that are going on, while a
 * transaction that changes the table waits for its lock: PostgreSQL would end one of
 * the two as deadlocked. Changes go before builds that have not begun. At the end of the
 * process the worker stops its build: then changes get their turn, and fail for want of a
 * connection.
 *
 * Other builds leave out the tables that transfers fill. So a build on those waits only for changes.
 * A build can wait for an application for hours. So a snapshot waits neither for it, nor for a change behind it.
 */
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <mutex>

#include "base/scheduling/retries.h"

namespace vecext::scheduling {

class TableTurns {
public:
	using Lock = std::unique_lock<std::timed_mutex>;

	struct Turn {
		Lock indexed{}, bare{}; /* for builds on the tables that have their indexes, and on the others */
		Lock saved{};           /* for snapshots */
		explicit operator bool() const { return indexed || bare || saved; }
	};

	/* Calls `impatient` now and then while it waits. That may throw to give up. */
	[[nodiscard]] Turn for_change(const std::function<void()> &impatient)
	{
		Turn turn{.indexed = indexed_.before_others(impatient)};
		turn.bare = bare_.before_others(impatient);
		turn.saved = saved_.before_others(impatient);
		return turn;
	}

	/* Not locked if `stop` is set first. */
	[[nodiscard]] Turn for_snapshot(const std::atomic<bool> &stop)
	{
		return {.saved = saved_.after_changes({model::Deadline::Time::max(), &stop})};
	}

	[[nodiscard]] Turn for_build() { return {.indexed = indexed_.after_changes(model::kNoDeadline)}; }
	[[nodiscard]] Turn for_transfer() { return {.bare = bare_.after_changes(model::kNoDeadline)}; }

	/* For a build that can be left for later. Not locked if others keep the tables for a second. */
	[[nodiscard]] Turn for_optional_build()
	{
		return {.indexed = indexed_.after_changes(std::chrono::steady_clock::now() + std::chrono::seconds(1))};
	}

private:
	static constexpr auto kPause = std::chrono::milliseconds(20);

	class Line {
	public:
		Lock before_others(const std::function<void()> &impatient)
		{
			Lock lock(mutex_, std::defer_lock);
			changes_++;
			try {
				while (!lock.try_lock_for(kPause))
					impatient();
			} catch (...) {
				changes_--;
				throw;
			}
			changes_--;
			return lock;
		}

		Lock after_changes(model::Deadline deadline)
		{
			Lock lock(mutex_, std::defer_lock);
			const auto takes_turn = [&] { return changes_ == 0 && lock.try_lock(); };
			wait_until(deadline, takes_turn, every(kPause));
			return lock;
		}

	private:
		std::timed_mutex mutex_;
		std::atomic<int> changes_ = 0; /* that wait */
	};

	Line indexed_, bare_, saved_;
};

} /* namespace vecext::scheduling */
