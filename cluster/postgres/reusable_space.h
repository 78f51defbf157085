/*
 * reusable_space.h: the room that deleted points leave within the files of their collection.
 *
 * PostgreSQL's files seldom shrink, but new rows take the places of vacuumed ones. While the disk is short, a thread
 * vacuums the shards that have dead rows, and reads their free space maps. Until the disk is full, it also merges the
 * pending lists of GIN, so that those vacuums need no room. At other times nothing counts as reusable, and PostgreSQL
 * is left alone. Safe to use from many threads.
 */
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <string>

#include "base/scheduling/periodic_task.h"

namespace vecext::postgres {

class Connection;

class ReusableSpace {
public:
	/* Whether the disk would be short even with so many more free bytes. */
	using IsShort = std::function<bool(uint64_t)>;

	void start(std::string conninfo, IsShort is_short);
	void stop() { task_.stop(); }
	void wake() { task_.wake(); }

	/* In bytes. */
	uint64_t total() const;
	uint64_t of(uint64_t collection) const;

	/* Until the next measurement shows what a write has really taken. */
	void take(uint64_t collection, uint64_t bytes);

private:
	using Clock = std::chrono::steady_clock;

	void step();
	void measure(Connection &connection);
	void vacuum_shards(Connection &connection);
	void run_yielding(const std::string &sql, Connection &observer);

	mutable std::mutex mutex_;
	std::map<uint64_t, uint64_t> bytes_; /* by collection */

	/* The thread's own. */
	std::string conninfo_;
	IsShort is_short_;
	Clock::time_point next_vacuum_;
	scheduling::PeriodicTask task_;
};

} /* namespace vecext::postgres */
