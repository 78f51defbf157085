/*
 * scheduler.h: the threads that all replicas of a peer share.
 *
 * Work runs in lanes. Each lane has its own pool, so that calls to a frozen peer hold up no others.
 * Work must not throw. Safe to use from many threads; only stop() waits.
 */
#pragma once

#include <condition_variable>
#include <map>

#include "base/scheduling/thread_pool.h"
#include "shard/replica/messages.h"

namespace vecext::replication {

struct Lane {
	enum Purpose : uint8_t {
		kCalls,     /* 16 threads */
		kRepairs,   /* one thread of low priority, since a repair competes with clients */
		kProposals, /* one thread */
		kProbes,    /* one thread */
	};

	Purpose purpose = kCalls;
	model::PeerId peer = 0;
	auto operator<=>(const Lane &) const = default;
};

class Scheduler {
public:
	using Work = std::function<void()>;

	Scheduler();
	~Scheduler() { stop(); }

	void post(Lane lane, Work work);
	void at(replica::Time time, Work work); /* `work` must not block */

	/* Waits for the work that runs, and drops the rest and all that comes later. */
	void stop();

private:
	void grow(scheduling::ThreadPool &pool);
	void run_timers();

	std::mutex mutex_;
	std::condition_variable changed_;
	std::map<Lane, scheduling::ThreadPool> pools_;
	std::multimap<replica::Time, Work> timers_;
	bool stopped_ = false;
	scheduling::ThreadPool timer_thread_;
};

} /* namespace vecext::replication */
