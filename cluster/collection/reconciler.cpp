/*
 * reconciler.cpp: see reconciler.h.
 */
#include "collection/reconciler.h"

#include <spdlog/spdlog.h>

#include <algorithm>

namespace vecext::collection {

using model::Revision;

namespace {

/* Each may hold a connection while it waits for a lock; the default pool has at least eight. */
constexpr int kReconcilerThreads = 4;
constexpr std::chrono::milliseconds kFirstJobPause{100}, kLongestJobPause{2000};

template <class Work> std::optional<model::Error> error_from(const Work &work)
{
	try {
		work();
		return std::nullopt;
	} catch (const model::Error &error) {
		return error;
	} catch (const std::exception &error) {
		return model::internal(error.what());
	}
}

} /* namespace */

Reconciler::Reconciler(StatePtr stored, Adopt adopt) : adopt_(std::move(adopt)), state_(std::move(stored))
{
	for (int i = 0; i < kReconcilerThreads; i++)
		threads_.post([this] { work(); });
}

Reconciler::~Reconciler()
{
	const std::lock_guard lock(mutex_);
	stopping_ = true;
	changed_.notify_all();
}

/* After a crash, etcd can be behind the tables until it has a majority again. Following such a
 * state would drop the newest collections and columns. */
void Reconciler::see(const StatePtr &state)
{
	const std::lock_guard lock(mutex_);
	if (state->revision < state_->revision)
		return;
	for (const auto &[name, collection] : state_->collections)
		if (!state->collections.contains(name))
			schedule(name, state->revision);
	for (const auto &[name, collection] : state->collections)
		if (const auto old = state_->collections.find(name);
			old == state_->collections.end() || old->second != collection)
			schedule(name, state->revision);
	schedule(kShared, state->revision);
	state_ = state;
	seen_ = state->revision;
	changed_.notify_all();
}

void Reconciler::schedule(const std::string &name, Revision revision)
{
	Job &job = jobs_.try_emplace(name, Job{.done = seen_}).first->second;
	job.wanted = revision;
	job.not_before = {};
}

void Reconciler::work()
{
	std::unique_lock lock(mutex_);
	for (auto job = wait_for_job(lock); job != jobs_.end(); job = wait_for_job(lock)) {
		job->second.is_running = true;
		const StatePtr state = state_;
		lock.unlock();
		const std::optional<model::Error> error = error_from([&] { adopt_(job->first, *state); });
		lock.lock();
		finish(job, state->revision, error);
		changed_.notify_all();
	}
}

Reconciler::Jobs::iterator Reconciler::wait_for_job(std::unique_lock<std::mutex> &lock)
{
	while (!stopping_) {
		auto first = jobs_.end(); /* of the repeated jobs, which go after new ones */
		for (auto job = jobs_.begin(); job != jobs_.end(); ++job) {
			if (job->second.is_running)
				continue;
			if (job->second.not_before == Clock::time_point())
				return job;
			if (first == jobs_.end() || job->second.not_before < first->second.not_before)
				first = job;
		}
		if (first == jobs_.end())
			changed_.wait(lock);
		else if (const Clock::time_point due = first->second.not_before; due > Clock::now())
			changed_.wait_until(lock, due);
		else
			return first;
	}
	return jobs_.end();
}

void Reconciler::finish(Jobs::iterator place, Revision revision, const std::optional<model::Error> &error)
{
	const std::string &name = place->first;
	Job &job = place->second;
	if (!error) {
		job = {.done = revision, .wanted = job.wanted};
		if (job.done >= job.wanted)
			jobs_.erase(place);
		return;
	}
	job.is_running = false;
	const bool is_delay =
		error->kind() == model::ErrorKind::kUnavailable || error->kind() == model::ErrorKind::kTimeout;
	if (!stopping_ && (job.pause.count() == 0 || (!is_delay && !job.failure)))
		spdlog::warn("this peer cannot apply the cluster's change of {}, and keeps trying: {}",
					 name == kShared ? "peers, aliases, quota or write lock" : "collection " + name, error->what());
	job.pause = std::clamp<Clock::duration>(2 * job.pause, kFirstJobPause, kLongestJobPause);
	job.not_before = Clock::now() + job.pause;
	if (is_delay)
		return;
	job.failure = error;
	job.failed = revision;
}

bool Reconciler::await(const std::string &name, Revision revision, Clock::time_point until)
{
	std::unique_lock lock(mutex_);
	return changed_.wait_until(lock, until, [&] {
		const auto found = jobs_.find(name);
		if (found == jobs_.end() || found->second.done >= revision)
			return seen_ >= revision;
		const Job &job = found->second;
		if (job.failure && job.failed >= std::max(revision, job.wanted))
			throw model::Error(*job.failure);
		return false;
	});
}

bool Reconciler::await_attempt(const std::string &name, Revision revision, Clock::time_point until)
{
	std::unique_lock lock(mutex_);
	return changed_.wait_until(lock, until, [&] {
		const auto job = jobs_.find(name);
		return seen_ >= revision && (job == jobs_.end() || job->second.has_attempted(revision));
	});
}

bool Reconciler::await_all(Revision revision, Clock::time_point until)
{
	const auto has_attempted = [&](const auto &job) { return job.second.has_attempted(revision); };
	std::unique_lock lock(mutex_);
	return changed_.wait_until(lock, until, [&] { return std::all_of(jobs_.begin(), jobs_.end(), has_attempted); }) &&
		   state_->revision >= revision;
}

bool Reconciler::is_done(const std::string &name, Revision revision)
{
	const std::lock_guard lock(mutex_);
	const auto job = jobs_.find(name);
	return (job == jobs_.end() ? seen_ : job->second.done) >= revision;
}

size_t Reconciler::pending_jobs()
{
	const std::lock_guard lock(mutex_);
	return jobs_.size();
}

} /* namespace vecext::collection */
