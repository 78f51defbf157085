/*
 * retry_on_lock.h: repeats a transaction that has met another one's lock.
 *
 * An application can hold a lock for hours. A statement that waits for it keeps a connection, and makes others queue
 * behind it. So each attempt sets a short lock_timeout, and holds nothing during the pause that follows.
 */
#pragma once

#include "base/scheduling/retries.h"
#include "postgres/sql_error.h"

namespace vecext::postgres {

inline constexpr scheduling::Pauses kLockPauses{std::chrono::milliseconds(25), std::chrono::seconds(1)};

/* Such a transaction has been rolled back, so it can be repeated. */
inline bool is_lock_failure(const model::Error &error)
{
	return error.sqlstate() == kLockNotAvailable || error.sqlstate() == kDeadlockDetected;
}

/* Calls `attempt` until it ends without a lock failure. False if the deadline came first. Only the first attempt can
 * begin after the deadline. Other errors pass through. */
template <class Attempt>
[[nodiscard]] bool retry_on_lock(model::Deadline deadline, const Attempt &attempt,
								 scheduling::Pauses pauses = kLockPauses)
{
	for (scheduling::Retries retries(deadline, pauses);;) {
		try {
			attempt();
			return true;
		} catch (const SqlError &error) {
			if (!is_lock_failure(error))
				throw;
		}
		if (!retries.pause_or_expire())
			return false;
	}
}

} /* namespace vecext::postgres */
