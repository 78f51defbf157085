/*
 * ordered_commits.h: keeps an abandoned update of an attached table from taking effect after a later one.
 *
 * Such a table has no row in `shards` that could refuse it. So the COMMIT is sent only once the statements have
 * answered. If the COMMIT itself gets no answer, later updates wait until its transaction has ended.
 */
#pragma once

#include <mutex>
#include <span>
#include <string>
#include <vector>

#include "postgres/pool.h"

namespace vecext::shard {

/* For one table. All calls may come from any thread. */
class OrderedCommits {
public:
	/* Before an update reads or writes the table. Throws kTimeout. */
	void await_abandoned(postgres::Pool &pool, model::Deadline deadline);

	/* One transaction. After an SqlError, nothing has changed. It throws ConnectionLost only before the statements are
	 * sent, so the pool does not repeat them. */
	void commit(postgres::Connection &connection, std::span<const postgres::Statement> statements,
				model::Deadline deadline);

private:
	std::vector<std::string> abandoned();

	std::mutex mutex_;
	std::vector<std::string> abandoned_; /* ids of transactions */
};

} /* namespace vecext::shard */
