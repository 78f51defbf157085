/*
 * open_commits.h: on a single node, the transactions of COMMITs that take several requests.
 *
 * Each has a thread that holds its pooled connection and runs the requests' work. The transaction is rolled back if
 * some work fails, if no request comes for 30 seconds, or if it is idle while others queue behind DDL that waits for
 * it. At most half of the pool is used so.
 * All calls may come from any thread.
 */
#pragma once

#include "base/scheduling/permits.h"
#include "base/scheduling/thread_pool.h"
#include "collection/rows/row_transaction.h"

namespace vecext::collection {

class OpenCommits {
public:
	using Work = std::function<void(RowTransaction &)>;

	explicit OpenCommits(postgres::Pool &pool); /* the pool outlives it */
	~OpenCommits();                             /* rolls all back */

	/* Commits the work in a transaction of its own. The work is repeated while it meets locks. Throws kTimeout. */
	RowTransaction::Sequels run_alone(const model::UpdateParams &params, const Work &work);

	/* As resume() if the commit has a transaction. Otherwise as run_alone(), but the new transaction stays open.
	 * Returns the transaction's number. */
	uint64_t begin_or_resume(uint64_t commit, bool is_serial, const model::UpdateParams &params, const Work &work);

	/* Throws model::reservation_expired() without that transaction. 0 stands for any of the commit. */
	void resume(uint64_t commit, uint64_t transaction, const model::UpdateParams &params, const Work &work);

	bool is_open(uint64_t commit) { return find(commit) != nullptr; }

	/* Rolls back what is not committed. */
	void end(uint64_t commit);

private:
	class Session;

	std::shared_ptr<Session> find(uint64_t commit);
	std::shared_ptr<Session> open(uint64_t commit, bool is_serial, const model::UpdateParams &params);

	postgres::Pool &pool_;
	scheduling::Permits places_;
	std::mutex mutex_;
	std::map<uint64_t, std::shared_ptr<Session>> sessions_; /* by commit */
	scheduling::ThreadPool threads_;                        /* last, because its work uses the others */
};

} /* namespace vecext::collection */
