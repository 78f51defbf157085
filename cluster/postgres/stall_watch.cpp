/*
 * stall_watch.cpp: see stall_watch.h.
 */
#include "postgres/stall_watch.h"

#include <fmt/format.h>

#include "postgres/sql_text.h"
#include "postgres/wanted_while.h"

namespace vecext::postgres {

namespace {

/* An application that waits for the update's own rows does not count. Nor do an index's brief locks of pages. */
constexpr char kLockWaitsSql[] = R"(SELECT FROM pg_locks JOIN pg_stat_activity USING (pid)
WHERE relation = to_regclass({}) AND mode IN ('AccessShareLock', 'RowExclusiveLock') AND datname = current_database()
	AND starts_with(application_name, current_setting('application_name'))
	AND wait_event_type = 'Lock' AND wait_event IN ('relation', 'transactionid', 'tuple'))";

} /* namespace */

/* The more work a wrong verdict would waste, the longer the server may take to answer. */
bool StallWatch::is_stalled()
{
	using Clock = std::chrono::steady_clock;
	const Clock::time_point now = Clock::now();
	if (is_stalled_ || now < next_probe_)
		return is_stalled_;
	const Clock::duration patience = std::max<Clock::duration>(std::chrono::seconds(2), (now - began_) / 10);
	const Deadline give_up = now + patience;
	const WantedWhile wanted([&] { return !give_up.is_over(); });
	try {
		Connection probe(pool_.conninfo(), give_up);
		is_stalled_ = probe.command(fmt::format(kLockWaitsSql, quote_literal(table_)), give_up).rows() > 0;
	} catch (const model::Error &) {
		is_stalled_ = give_up.is_over();
	}
	next_probe_ = Clock::now() + patience / 4;
	return is_stalled_;
}

model::Error StallWatch::timeout()
{
	return {model::ErrorKind::kTimeout,
			"Timeout error: Operation 'update' timed out, waiting for PostgreSQL or for one of"
			" its locks. It may or may not have been applied"};
}

} /* namespace vecext::postgres */
