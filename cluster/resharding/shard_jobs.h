/*
 * shard_jobs.h: runs the jobs of migrations (collection_jobs.h). Each collection with a migration has
 * a thread, so that a locked table holds up no other. All calls may come from any thread.
 */
#pragma once

#include <atomic>
#include <condition_variable>
#include <map>

#include "base/scheduling/thread_pool.h"
#include "consensus/store.h"

namespace vecext::collection {
class TableOfContent;
}

namespace vecext::resharding {

struct RelayProgress {
	model::RelayRoute route;
	std::chrono::steady_clock::time_point begun;
	uint64_t copied_before = 0, copied = 0, total = 0; /* points; the first when this peer took over */
};

class ShardJobs {
public:
	using Clock = std::chrono::steady_clock;

	/* Stop the store and the network before it ends. */
	ShardJobs(collection::TableOfContent &toc, consensus::Store &store) : toc_(toc), store_(store) {}
	~ShardJobs();

	void see_tables(const std::string &collection);

	/* Waits until the relays here have all that their sources have now, or until the time is over. */
	void catch_up(const std::string &collection, Clock::time_point until);

	std::vector<RelayProgress> progress(const std::string &collection);

private:
	struct Lane {
		std::vector<RelayProgress> progress;
		uint64_t settled_round = 0; /* the last one in which all jobs had caught up */
		bool is_woken = false;
	};

	Lane *find(const std::string &collection); /* with mutex_ held; null if none runs */
	void work(const std::string &collection);

	collection::TableOfContent &toc_;
	consensus::Store &store_;
	std::mutex mutex_;
	std::condition_variable changed_;
	uint64_t rounds_ = 0; /* that have begun, in all lanes */
	std::atomic<bool> is_stopping_ = false;
	std::map<std::string, Lane> lanes_;
	scheduling::ThreadPool threads_; /* last: they use the other members */
};

} /* namespace vecext::resharding */
