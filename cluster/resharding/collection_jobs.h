/*
 * collection_jobs.h: the work of one collection's migration for the shards that this peer leads. It
 * pulls their relays, deletes what belongs elsewhere, and reports to consensus.
 *
 * For one thread at a time.
 */
#pragma once

#include "collection/state.h"
#include "consensus/store.h"
#include "resharding/relay.h"
#include "resharding/shard_jobs.h"

namespace vecext::resharding {

class CollectionJobs {
public:
	enum class Round : uint8_t {
		kNoJobs,
		kSettled, /* each job has caught up */
		kFailed,  /* each has caught up or failed */
		kBusy,
	};

	/* `stop` ends the calls that are under way. */
	CollectionJobs(consensus::Store &store, model::PeerId self, const std::atomic<bool> &stop)
		: store_(store), self_(self), stop_(stop)
	{
	}

	/* Takes one step of each job. The state must have a migration. It logs its errors. */
	Round run_round(collection::StatePtr state);

	std::vector<RelayProgress> progress() const;

private:
	using Clock = std::chrono::steady_clock;

	/* A job lasts while this peer leads its shard in one epoch. */
	struct JobKey {
		uint64_t collection = 0;
		model::Stamp migration = 0;
		uint64_t epoch = 0;
		model::RelayRoute route; /* a cleanup has its shard at both ends */
		auto operator<=>(const JobKey &) const = default;
	};

	struct Job {
		Relay relay;
		std::optional<RelayProgress> progress{};
		model::PointId clean_from{};
		bool is_settled = false, has_failed = false; /* in this round */
		Clock::time_point next_checkpoint{}, next_warning{};
	};
	using Jobs = std::map<JobKey, Job>;

	const model::Migration &migration() const;
	void find_jobs();
	void step(model::RelayRoute route, Job &job);
	void step_relay(model::RelayRoute route, Job &job);
	bool is_worth_reporting(model::RelayRoute route, const Job &job) const;
	void report();

	consensus::Store &store_;
	const model::PeerId self_;
	const std::atomic<bool> &stop_;
	collection::StatePtr state_; /* of this round */
	Jobs jobs_;
};

} /* namespace vecext::resharding */
