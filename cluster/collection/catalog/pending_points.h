/*
 * pending_points.h: how many points of each collection wait to be merged into its vector indexes.
 *
 * Of a shard with several indexes, the one that is furthest behind counts. Safe to use from many threads.
 */
#pragma once

#include <mutex>

#include "model/database_figures.h"
#include "postgres/pool.h"

namespace vecext::collection {

class PendingPoints {
public:
	/* Asks PostgreSQL at most every 15 seconds, and waits a second for it. If that fails, the last
	 * counts serve for five minutes, so that a busy moment does not reset an alert. */
	std::optional<model::PendingPointCounts> read(postgres::Pool &pool);

private:
	std::mutex mutex_;
	std::chrono::steady_clock::time_point fresh_until_, usable_until_;
	std::optional<model::PendingPointCounts> counts_;
};

} /* namespace vecext::collection */
