/*
 * lock_holders.h: the transactions that have locked some tables, found without asking for a lock.
 *
 * A statement that waits for an exclusive lock makes all later ones wait too, and a dump or a report can take hours.
 * Background processes do not count here, because they give way to such a statement.
 */
#pragma once

#include <map>
#include <string>
#include <vector>

#include "postgres/pool.h"

namespace vecext::postgres {

struct WantedLocks {
	std::vector<std::string> relations; /* as SQL writes them, with their schemas; they need not exist */
	bool admit_readers = false;         /* SHARE instead of ACCESS EXCLUSIVE */
};

/* Later transactions never join the set, so a wait for its end cannot starve. For one thread at a time.
 * Its calls throw what the pool throws. The pool outlives it. */
class LockHolders {
public:
	enum class Of : uint8_t { kApplications, kSidecars };

	LockHolders() = default;
	/* Those that are in the way now. */
	LockHolders(Pool &pool, const WantedLocks &wanted, Of whose = Of::kApplications, Deadline deadline = kNoDeadline);

	bool empty() const { return holders_.empty(); }
	bool have_ended(Deadline deadline = kNoDeadline); /* looks again */

	/* As in "process 7, which has locked qdrant.c". The set must not be empty. */
	const std::string &first() const;

private:
	using Holders = std::map<std::string, std::string>; /* descriptions, by transaction */
	Holders look(Deadline deadline) const;

	Pool *pool_ = nullptr;
	std::string query_;
	Holders holders_;
};

} /* namespace vecext::postgres */
