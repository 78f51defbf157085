/*
 * scheduler.h: the threads that all replicas of a peer share.
 *
 * Work runs in lanes. Each lane has threads of its own, so that calls to a frozen peer hold up
 * no others. Threads start on demand and end when they have been idle for a while. Work must not
 * throw. Safe to use from many threads; only stop() waits.
 */
#pragma once

#include <condition_variable>
#include <deque>
#include <map>

#include "shard/replica/messages.h"
#include "peer/rpc/threads.h"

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
	struct Queue {
		std::deque<Work> work;
		size_t threads = 0, busy = 0;
		std::condition_variable has_work;
	};

	static bool lacks_thread(Lane lane, const Queue &queue);
	void supervise();
	void start_threads();
	void serve(Lane lane, Queue &queue);

	std::mutex mutex_;
	std::condition_variable needs_supervisor_;
	std::map<Lane, Queue> queues_;
	std::multimap<replica::Time, Work> timers_;
	bool stopped_ = false;
	rpc::Threads threads_;
};

} /* namespace vecext::replication */
