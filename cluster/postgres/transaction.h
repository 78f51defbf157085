/*
 * transaction.h: a transaction that is carried out once, even where its connection is lost.
 *
 * Pool::run repeats what a lost connection leaves in doubt, which a change of the schema
 * does not allow: it would fail at what it has made itself. So the transaction writes a random
 * token into the table qdrant_storage.commits, and a second attempt looks for it. The token
 * survives exactly when the change does. A transaction's number would not do: after a crash
 * or a failover, the server may give it to another transaction.
 */
#pragma once

#include <functional>

#include "postgres/pool.h"

namespace vecext::postgres {

/* Lets the rest of a transaction take as long as an index build needs. Older servers lack the second setting. */
inline constexpr char kLiftTimeLimits[] =
	"SELECT set_config(name, '0', true) FROM unnest(ARRAY['statement_timeout', 'transaction_timeout']) AS name"
	" WHERE current_setting(name, true) <> '0'";

/* Begins a transaction of several round trips. The server ends it if we vanish. */
inline constexpr char kBeginBlock[] =
	"BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL idle_in_transaction_session_timeout = '60s';";

/* Rolls back the transaction that the connection has at the guard's end, if any. The pool can then keep the connection. */
class RollbackGuard {
public:
	explicit RollbackGuard(Connection &connection) : connection_(connection) {}
	~RollbackGuard();

	RollbackGuard(const RollbackGuard &) = delete;
	RollbackGuard &operator=(const RollbackGuard &) = delete;

private:
	Connection &connection_;
};

/* Calls `work` within a transaction, and commits. What it throws rolls back, but for a
 * ConnectionLost: then the transaction has been committed, or `work` is called again. When
 * the server stays away for too long, ConnectionLost is thrown and nothing is known.
 * The deadline ends the waits before `work`, but not the commit or the search for its outcome. So kTimeout means that
 * nothing was committed. The time limits of the role and the database do not apply. */
void run_once(Pool &pool, const std::function<void(Connection &)> &work, Deadline deadline = kNoDeadline);

} /* namespace vecext::postgres */
