/*
 * reconciler.h: makes a peer's tables follow the cluster's state.
 *
 * It asks what must be here, never what happened. So a restart, a long absence and a lost event
 * are the same case. Each collection name is a job of its own, and a failed job is repeated: a
 * table that somebody has locked in psql stops no other collection.
 *
 * All calls may come from any thread.
 */
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>

#include "base/scheduling/thread_pool.h"
#include "model/cluster_state.h"
#include "model/error.h"

namespace vecext::collection {

class Reconciler {
public:
	using Clock = std::chrono::steady_clock;
	using StatePtr = std::shared_ptr<const model::ClusterState>;

	/* The name of the job for peers, aliases and quota. No collection has it. */
	static constexpr char kShared[] = "";

	/* Does one job. It runs in several threads, but once at a time for a name. Errors of the kinds
	 * kUnavailable and kTimeout count as delays, all others as failures. */
	using Adopt = std::function<void(const std::string &name, const model::ClusterState &)>;

	/* `stored` is what the catalog has. States older than its revision are ignored. */
	Reconciler(StatePtr stored, Adopt adopt);
	~Reconciler(); /* waits for the jobs that run */

	void see(const StatePtr &state); /* never waits for a job */

	/* Whether the job reached the revision in time. Throws its failure. */
	bool await(const std::string &name, model::Revision revision, Clock::time_point until);
	/* Whether the job, or every job, reached the revision in time or is blocked by an error. */
	bool await_attempt(const std::string &name, model::Revision revision, Clock::time_point until);
	bool await_all(model::Revision revision, Clock::time_point until);

	bool is_done(const std::string &name, model::Revision revision);
	size_t pending_jobs();

private:
	struct Job {
		model::Revision done = 0;   /* the tables are right up to this revision */
		model::Revision wanted = 0; /* of the last change */
		bool is_running = false;
		std::optional<model::Error> failure{};
		model::Revision failed = 0; /* the revision that `failure` is of */
		Clock::duration pause{};    /* above 0 while the last attempt ended with an error */
		Clock::time_point not_before{};

		bool has_attempted(model::Revision revision) const { return done >= revision || pause.count() > 0; }
	};
	using Jobs = std::map<std::string, Job>;

	void work();
	/* With mutex_ held. */
	void schedule(const std::string &name, model::Revision revision);
	Jobs::iterator wait_for_job(std::unique_lock<std::mutex> &lock); /* end() when stopping */
	void finish(Jobs::iterator job, model::Revision revision, const std::optional<model::Error> &error);

	const Adopt adopt_;
	std::mutex mutex_;
	std::condition_variable changed_;
	StatePtr state_;
	model::Revision seen_ = 0; /* state_'s, once it is one from see() */
	Jobs jobs_;
	bool stopping_ = false;
	scheduling::ThreadPool threads_; /* last: they use the other members */
};

} /* namespace vecext::collection */
