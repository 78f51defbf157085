/*
 * rollback_guard.h: notices that this peer's database is an older copy, and has its replicas repaired.
 *
 * The database holds a counter, the mark. The peer raises it there first, and then in consensus. So a
 * database with a lower mark than the cluster knows has lost commits. The mark rises at each start, and
 * after updates at intervals and at the stop. Rule W9 of shard/replica/README.md covers a more recent copy.
 *
 * All calls may come from any thread.
 */
#pragma once

#include <mutex>

#include "base/scheduling/periodic_task.h"
#include "consensus/store.h"

namespace vecext::collection {
class TableOfContent;
}

namespace vecext::replication {
class Replication;
}

namespace vecext::maintenance {

/* Commits consensus::distrust_replicas(). Throws model::Error without a majority. */
void distrust_own_replicas(consensus::Store &store, model::PeerId self);

class RollbackGuard {
public:
	/* For each local shard, the numbers of its collection and of its last operation. */
	using Operations = std::vector<std::pair<uint64_t, uint64_t>>;

	/* The arguments outlive it. Nothing is marked before start(). */
	RollbackGuard(collection::TableOfContent &toc, consensus::Store &store, replication::Replication &replication);
	void start();

	/* The cluster knows this mark. If the database lacks it, the replicas are suspended until consensus has
	 * distrusted them. Call it with each state before the replicas see that. Never waits. */
	void hear(uint64_t mark);

	/* Raises the mark if it is the first or if points have changed. Waits so long at most, and never fails. */
	void mark_now(std::chrono::seconds patience) { task_.wake_and_wait(patience); }

private:
	void step();
	uint64_t compare_with_cluster();

	collection::TableOfContent &toc_;
	consensus::Store &store_;
	replication::Replication &replication_;
	std::optional<Operations> marked_operations_; /* only the thread uses it */

	std::mutex mutex_;
	uint64_t own_, heard_ = 0;
	scheduling::PeriodicTask task_;
};

} /* namespace vecext::maintenance */
