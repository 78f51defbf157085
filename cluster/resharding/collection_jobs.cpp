/*
 * collection_jobs.cpp: see collection_jobs.h.
 */
#include "resharding/collection_jobs.h"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "base/scheduling/parallel.h"
#include "collection/metadata/metadata_change.h"
#include "collection/metadata/migration_steps.h"
#include "collection/metadata/shard_changes.h"
#include "shard/routing/replica_set.h"

namespace vecext::resharding {

using model::MigrationStage;

namespace {

constexpr size_t kJobsAtOnce = 4;
constexpr std::chrono::seconds kCheckpointPeriod{5}, kCallTimeout{60}, kProgressTimeout{3}, kWarningPeriod{30};

/* Calls carry the routing of one state. Updates are for the local leader in one epoch only. */
class PinnedShard final : public LedShard {
public:
	PinnedShard(const collection::State &state, model::ShardId id, const std::atomic<bool> &stop)
		: schema_(state.schema), set_(state.shards.find(id)), stop_(stop)
	{
		if (!set_)
			throw model::internal("shard " + std::to_string(id) + " has no replica");
	}

	shard::ReadAnswer read(const shard::ReadRequest &request) override
	{
		return set_->read(schema_, request, {deadline(), {model::ReadConsistency::kAll}}).finish();
	}

	void update(const model::UpdateOperation &operation) override
	{
		const shard::Replicas &replicas = set_->replicas();
		const shard::LeaderCall call{replicas.adopted->epoch, false, deadline(), replicas.routing(), true};
		const shard::UpdateOutcome outcome =
			replicas.own->update(replicas.address, call, {shard::random_request_id(), schema_.columns(), operation});
		if (!outcome.operation)
			throw model::Error(model::ErrorKind::kTimeout, replicas.name() + " did not get to the update in time");
	}

private:
	model::Deadline deadline() const { return {std::chrono::steady_clock::now() + kCallTimeout, &stop_}; }

	const shard::ShardSchema &schema_;
	const std::shared_ptr<const shard::ReplicaSet> set_;
	const std::atomic<bool> &stop_;
};

bool is_cleanup(model::RelayRoute route)
{
	return route.from == route.to;
}

} /* namespace */

const model::Migration &CollectionJobs::migration() const
{
	const std::optional<model::Migration> &running = state_->metadata->sharding.migration;
	if (!running)
		throw model::internal("a job has outlived its migration");
	return *running;
}

CollectionJobs::Round CollectionJobs::run_round(collection::StatePtr state)
{
	state_ = std::move(state);
	try {
		find_jobs();
		std::vector<Jobs::value_type *> jobs;
		for (Jobs::value_type &job : jobs_)
			jobs.push_back(&job);
		scheduling::run_parallel(jobs.size(), kJobsAtOnce,
								 [&](size_t i) { step(jobs[i]->first.route, jobs[i]->second); });
		report();
	} catch (const std::exception &error) {
		spdlog::debug("collection {}: the progress of its migration is not stored yet: {}", state_->stored.name,
					  error.what());
		return Round::kFailed;
	}
	if (jobs_.empty())
		return Round::kNoJobs;
	if (std::ranges::all_of(jobs_, [](const auto &job) { return job.second.is_settled; }))
		return Round::kSettled;
	const auto is_busy = [](const auto &job) { return !job.second.is_settled && !job.second.has_failed; };
	return std::ranges::any_of(jobs_, is_busy) ? Round::kBusy : Round::kFailed;
}

std::vector<RelayProgress> CollectionJobs::progress() const
{
	std::vector<RelayProgress> all;
	for (const auto &job : jobs_)
		if (const std::optional<RelayProgress> &known = job.second.progress)
			all.push_back(*known);
	return all;
}

void CollectionJobs::find_jobs()
{
	Jobs wanted;
	const auto add = [&](model::RelayRoute route, const std::optional<model::RelayCursor> &cursor) {
		const model::ShardPlacement &shard = state_->metadata->shards.at(route.to);
		if (shard.leader != self_ || !shard.has(self_, model::ReplicaState::kActive))
			return;
		const JobKey key{state_->metadata->number, migration().id, shard.epoch, route};
		wanted.insert(jobs_.extract(key));
		wanted.try_emplace(key, Job{Relay(cursor)});
	};
	for (const auto &relay : migration().relays)
		if (migration().runs_relays() && !relay.second.is_drained)
			add(relay.first, relay.second.cursor);
	for (const model::ShardId shard : migration().cleaning)
		add({shard, shard}, std::nullopt);
	jobs_ = std::move(wanted);
}

void CollectionJobs::step(model::RelayRoute route, Job &job)
{
	job.is_settled = job.has_failed = false;
	try {
		if (!is_cleanup(route))
			return step_relay(route, job);
		PinnedShard shard(*state_, route.to, stop_);
		const auto next = clean_piece(shard, state_->shards.layout().foreign_points(route.to), job.clean_from);
		job.clean_from = next.value_or(job.clean_from);
		job.is_settled = !next;
	} catch (const std::exception &error) {
		job.has_failed = true;
		const bool is_usual =
			dynamic_cast<const shard::Rerouted *>(&error) || dynamic_cast<const shard::NotLeader *>(&error);
		if (is_usual || stop_ || Clock::now() < job.next_warning)
			return;
		job.next_warning = Clock::now() + kWarningPeriod;
		spdlog::warn("shard {} of collection `{}` cannot {}, and keeps trying: {}", route.to, state_->stored.name,
					 is_cleanup(route) ? "delete its foreign points" : fmt::format("copy from shard {}", route.from),
					 error.what());
	}
}

void CollectionJobs::step_relay(model::RelayRoute route, Job &job)
{
	const shard::Layout &layout = state_->shards.layout();
	PinnedShard source(*state_, route.from, stop_), target(*state_, route.to, stop_);
	const RelayEnds ends{source,
						 target,
						 layout.relayed_at_source(route),
						 layout.relayed_at_target(route),
						 state_->stored.last_column,
						 migration().kind == model::MigrationKind::kMerge};
	const auto copied = [&job] { return job.relay.cursor().value_or(model::RelayCursor()).copied; };
	RelayProgress progress = job.progress.value_or(RelayProgress{route, Clock::now(), copied()});
	if (!job.progress && !model::RelayState{job.relay.cursor()}.is_copied())
		progress.total = std::get<uint64_t>(source.read(shard::PointCount{ends.at_source}));
	job.progress = progress;
	job.is_settled = job.relay.step(ends);
	progress.copied = copied();
	job.progress = progress;
}

bool CollectionJobs::is_worth_reporting(model::RelayRoute route, const Job &job) const
{
	if (is_cleanup(route) || migration().stage == MigrationStage::kDraining)
		return job.is_settled;
	const model::RelayState &stored = migration().relays.at(route), now{job.relay.cursor()};
	return now.is_copied() != stored.is_copied() || (now != stored && Clock::now() >= job.next_checkpoint);
}

/* What fails here is reported again after the next round. */
void CollectionJobs::report()
{
	std::map<model::RelayRoute, model::RelayState> news;
	for (Jobs::value_type &job : jobs_)
		if (is_worth_reporting(job.first.route, job.second)) {
			news[job.first.route] = {job.second.relay.cursor(), migration().stage == MigrationStage::kDraining};
			job.second.next_checkpoint = Clock::now() + kCheckpointPeriod;
		}
	const model::CollectionMetadata &seen = *state_->metadata;
	const auto note = [&](model::CollectionMetadata *collection) {
		for (const auto &item : news)
			if (is_cleanup(item.first))
				collection::note_cleaned(seen, item.first.to, collection);
			else
				collection::note_relay(seen, item.first, item.second, collection);
	};
	if (!news.empty())
		store_.change([&](model::ClusterState *state) { collection::edit_collection(state, seen, note); },
					  kProgressTimeout);
}

} /* namespace vecext::resharding */
