/*
 * shard_jobs.cpp: see shard_jobs.h.
 */
#include "resharding/shard_jobs.h"

#include "collection/table_of_content.h"
#include "resharding/collection_jobs.h"

namespace vecext::resharding {

namespace {

constexpr std::chrono::milliseconds kPollPeriod{100};

/* Null without a migration. */
collection::StatePtr migrating_state(const collection::TableOfContent &toc, const std::string &name)
{
	const auto found = toc.find(name);
	const auto state = found && found->name() == name ? found->state() : nullptr;
	return state && state->metadata->sharding.migration ? state : nullptr;
}

} /* namespace */

ShardJobs::~ShardJobs()
{
	const std::lock_guard lock(mutex_);
	is_stopping_ = true;
	changed_.notify_all();
}

ShardJobs::Lane *ShardJobs::find(const std::string &collection)
{
	const auto found = lanes_.find(collection);
	return found == lanes_.end() ? nullptr : &found->second;
}

void ShardJobs::see_tables(const std::string &collection)
{
	const std::lock_guard lock(mutex_);
	if (Lane *lane = find(collection)) {
		lane->is_woken = true;
		changed_.notify_all();
	} else if (migrating_state(toc_, collection)) {
		threads_.post([this, collection] { work(collection); }); /* first, so that no lane lacks its thread */
		lanes_.try_emplace(collection);
	}
}

void ShardJobs::catch_up(const std::string &collection, Clock::time_point until)
{
	std::unique_lock lock(mutex_);
	if (Lane *lane = find(collection))
		lane->is_woken = true;
	changed_.notify_all();
	changed_.wait_until(lock, until, [this, &collection, last_begun = rounds_] {
		const Lane *lane = find(collection);
		return !lane || lane->settled_round > last_begun;
	});
}

std::vector<RelayProgress> ShardJobs::progress(const std::string &collection)
{
	const std::lock_guard lock(mutex_);
	const Lane *lane = find(collection);
	return lane ? lane->progress : std::vector<RelayProgress>();
}

void ShardJobs::work(const std::string &collection)
{
	using enum CollectionJobs::Round;
	CollectionJobs jobs(store_, toc_.peer_id(), is_stopping_);
	std::unique_lock lock(mutex_);
	Lane &lane = lanes_[collection];
	while (auto state = is_stopping_ ? nullptr : migrating_state(toc_, collection)) {
		const uint64_t number = ++rounds_;
		lane.is_woken = false;
		lock.unlock();
		const CollectionJobs::Round round = jobs.run_round(std::move(state));
		lock.lock();
		lane.progress = jobs.progress();
		if (round == kNoJobs || round == kSettled)
			lane.settled_round = number;
		changed_.notify_all();
		const auto is_wanted = [&] { return lane.is_woken || is_stopping_; };
		if (round == kNoJobs)
			changed_.wait(lock, is_wanted);
		else if (round != kBusy)
			changed_.wait_for(lock, kPollPeriod, is_wanted);
	}
	lanes_.erase(collection);
	changed_.notify_all();
}

} /* namespace vecext::resharding */
