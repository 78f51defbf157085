/*
 * stall_watch.h: ends the wait for a statement that is past its deadline and makes no progress.
 *
 * A large update that has begun in time may end late, as in Qdrant. So a deadline alone must not cancel it. After the
 * deadline, a connection of its own asks the server whether a statement on the table waits for a lock. A server that
 * does not answer is stalled too.
 */
#pragma once

#include <string>

#include "postgres/pool.h"

namespace vecext::postgres {

/* For one thread, in the condition of a WantedWhile. */
class StallWatch {
public:
	/* `table` has its schema. The pool and the name outlive the watch. */
	StallWatch(const Pool &pool, const std::string &table, Deadline::Time deadline)
		: pool_(pool), table_(table), next_probe_(deadline)
	{
	}

	/* It can block for seconds. Once it is true, it stays true. */
	bool is_stalled();

	/* The client's error for an update that was left. */
	static model::Error timeout();

private:
	const Pool &pool_;
	const std::string &table_;
	const Deadline::Time began_ = std::chrono::steady_clock::now();
	Deadline::Time next_probe_;
	bool is_stalled_ = false;
};

} /* namespace vecext::postgres */
