/*
 * table_turns.h: changes of a collection's tables, index builds and snapshots take turns.
 *
 * CREATE INDEX CONCURRENTLY waits for transactions that are going on, while a
 * transaction that changes the table waits for its lock: PostgreSQL would end one of
 * the two as deadlocked. Changes go before builds that have not begun. At the end of the
 * process the worker stops its build: then changes get their turn, and fail for want of a
 * connection.
 *
 * Other builds and snapshots leave out the tables that transfers fill. So a build on those waits only for changes.
 */
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <mutex>
#include <thread>

namespace vecext::scheduling {

class TableTurns {
public:
	using Lock = std::unique_lock<std::timed_mutex>;

	struct Turn {
		Lock indexed{}, bare{}; /* of the tables that have their indexes, and of the others */
		explicit operator bool() const { return indexed || bare; }
	};

	/* Calls `impatient`, if given, now and then until the build before us ends. */
	[[nodiscard]] Turn for_change(const std::function<void()> &impatient = {})
	{
		changes_waiting_++;
		Turn turn{{indexed_, std::defer_lock}, {bare_, std::defer_lock}};
		for (Lock *lock : {&turn.indexed, &turn.bare})
			while (!lock->try_lock_for(kPause))
				if (impatient)
					impatient();
		changes_waiting_--;
		return turn;
	}

	/* A snapshot holds its tables as a build does. Not locked if `stop` is set first. */
	[[nodiscard]] Turn for_snapshot(const std::atomic<bool> &stop)
	{
		while (!stop) {
			if (changes_waiting_ > 0)
				std::this_thread::sleep_for(kPause);
			else if (Turn turn{.indexed = {indexed_, kPause}}; turn)
				return turn;
		}
		return {};
	}

	[[nodiscard]] Turn for_build() { return {.indexed = after_changes(indexed_)}; }
	[[nodiscard]] Turn for_transfer() { return {.bare = after_changes(bare_)}; }

	/* For a build that can be left for later. Not locked if others keep the tables for a second. */
	[[nodiscard]] Turn for_optional_build() { return {.indexed = {indexed_, std::chrono::seconds(1)}}; }

private:
	static constexpr auto kPause = std::chrono::milliseconds(20);

	Lock after_changes(std::timed_mutex &mutex) const
	{
		for (;; std::this_thread::sleep_for(kPause))
			if (Lock lock(mutex); changes_waiting_ == 0)
				return lock;
	}

	std::timed_mutex indexed_, bare_;
	std::atomic<int> changes_waiting_ = 0;
};

} /* namespace vecext::scheduling */
