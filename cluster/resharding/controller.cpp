/*
 * controller.cpp: see controller.h.
 */
#include "resharding/controller.h"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "collection/metadata/migration_steps.h"
#include "collection/metadata/rebalance.h"
#include "collection/metadata/shard_changes.h"
#include "peer/network.h"

namespace vecext::resharding {

using model::CollectionMetadata;
using model::MigrationStage;
using model::PeerId;

namespace {

/* Its request is a revision in digits. The empty reply says that the peer's replicas know that revision. */
constexpr char kSeenMethod[] = "Peers/Seen";
/* Its request is empty. So is the reply, unless a backup or snapshot reads the peer's tables. */
constexpr char kSavingMethod[] = "Peers/Saving";

constexpr std::chrono::milliseconds kTendPeriod{200};
constexpr std::chrono::seconds kWaitAtBarrier{2}, kLongestDrain{3}, kStepTimeout{3}, kLookAtBackup{2};
constexpr unsigned kMostDrainDoublings = 5;

bool has_leaving(const CollectionMetadata &collection)
{
	return std::ranges::any_of(collection.shards, [](const auto &shard) { return !shard.second.leaving.empty(); });
}

/* The move that is due or under way, if the cluster is balancing itself. */
const model::PlannedMove *balancing_move(const model::ClusterState &state)
{
	const std::optional<model::Rebalance> &last = state.rebalance;
	if (!last || last->status != model::RebalanceStatus::kRunning || last->cause != model::RebalanceCause::kBalancing)
		return nullptr;
	return last->done < last->moves->size() ? &last->moves->at(last->done) : nullptr;
}

bool has_duties(const model::ClusterState &state)
{
	return (state.rebalance && state.rebalance->status == model::RebalanceStatus::kRunning) ||
		   std::ranges::any_of(state.collections, [](const auto &named) {
			   return named.second->sharding.migration || has_leaving(*named.second);
		   });
}

bool is_at_same_step(const CollectionMetadata &seen, const CollectionMetadata &now)
{
	const std::optional<model::Migration> &before = seen.sharding.migration, &after = now.sharding.migration;
	return before && after && before->id == after->id && before->stage == after->stage;
}

void log_step(const CollectionMetadata &seen, const model::Migration &before,
			  const std::optional<model::Migration> &after)
{
	const char *what = before.is_resharding() ? "resharding" : "replicate_points";
	if (!after)
		spdlog::info("collection `{}`: {} {}", seen.name, what, before.has_switched() ? "is done" : "was aborted");
	else if (after->stage != before.stage)
		spdlog::info("collection `{}`: {} enters the stage `{}`", seen.name, what, name_of(after->stage));
}

} /* namespace */

Controller::Controller(consensus::Store &store, peer::Network &network, model::TransferMethod method,
					   std::function<bool()> is_saving)
	: store_(store), network_(network), method_(method), is_saving_(std::move(is_saving)),
	  state_(std::make_shared<const model::ClusterState>())
{
	task_.start({"controller", kTendPeriod, logging::Failures::kExpected}, [this] { step(); });
	network.serve(kSeenMethod, peer::Pool::kQuick, [this](std::string_view revision, const peer::Caller &) {
		await_revision(std::stoull(std::string(revision)));
		return std::string();
	});
	network.serve(kSavingMethod, peer::Pool::kQuick,
				  [this](std::string_view, const peer::Caller &) { return std::string(is_saving_() ? "yes" : ""); });
}

void Controller::see(const consensus::StatePtr &state)
{
	const std::lock_guard lock(mutex_);
	state_ = state;
	changed_.notify_all();
	task_.wake();
}

void Controller::await_revision(model::Revision revision)
{
	std::unique_lock lock(mutex_);
	if (!changed_.wait_for(lock, kWaitAtBarrier / 2, [&] { return state_->revision >= revision; }))
		throw model::Error(model::ErrorKind::kUnavailable, "this peer lacks revision " + std::to_string(revision));
}

void Controller::step()
{
	std::unique_lock lock(mutex_);
	const consensus::StatePtr state = state_;
	lock.unlock();
	if (!has_duties(*state)) {
		pauses_.clear();
		task_.set_next_pause(scheduling::PeriodicTask::kUntilWoken);
	} else if (store_.status().role == model::RaftRole::kLeader) {
		tend(*state);
	}
}

void Controller::tend(const model::ClusterState &state)
{
	const model::PlannedMove *move = balancing_move(state);
	for (const auto &named : state.collections) {
		if (const std::optional<model::Migration> &migration = named.second->sharding.migration)
			tend_migration(*named.second, *migration);
		else
			pauses_.erase(named.second->number);
		if (has_leaving(*named.second) && !(move && move->collection == named.first && waits_for_backup(state)))
			drop_leaving(*named.second);
	}
	tend_rebalance(state);
}

/* A replica stops serving reads when it learns that it is leaving. From then on, updates can do without it. */
void Controller::drop_leaving(const CollectionMetadata &seen)
{
	std::set<model::ShardId> shards;
	for (const auto &shard : seen.shards)
		if (!shard.second.leaving.empty())
			shards.insert(shard.first);
	const Barrier peers = barrier(seen, shards);
	const auto drop = [&](const model::ShardPlacement &before, model::ShardPlacement &shard) {
		bool has_heir = false, may_have_heir = false;
		for (const auto &replica : shard.replicas) {
			has_heir = has_heir || (shard.is_readable(replica.first) && peers.passed.contains(replica.first));
			may_have_heir = may_have_heir || (shard.is_readable(replica.first) && !peers.down.contains(replica.first));
		}
		if (!may_have_heir)
			shard.keep_leaving_replicas();
		for (const PeerId peer : before.leaving)
			if (has_heir && shard.leaving.contains(peer))
				shard.drop(peer);
	};
	const auto edit = [&](CollectionMetadata *collection) {
		for (const model::ShardId id : shards)
			if (collection->shards.contains(id))
				drop(seen.shards.at(id), collection->shards.at(id));
	};
	store_.change([&](model::ClusterState *state) { collection::edit_collection(state, seen, edit); }, kStepTimeout);
}

void Controller::tend_migration(const CollectionMetadata &seen, const model::Migration &migration)
{
	CollectionMetadata next = seen;
	if (replace_silent_leaders(migration, &next)) {
		const auto edit = [&](CollectionMetadata *collection) { replace_silent_leaders(migration, collection); };
		store_.change([&](model::ClusterState *state) { collection::edit_collection(state, seen, edit); },
					  kStepTimeout);
		return;
	}
	collection::advance_migration(&next);
	const std::optional<model::Migration> &after = next.sharding.migration;
	const bool is_stuck = after == migration;
	if (is_stuck ? !is_overdue(seen, migration)
				 : after && after->stage == MigrationStage::kDraining && Clock::now() < pauses_[seen.number].next)
		return;
	if (collection::needs_barrier(migration))
		barrier(seen, collection::shards_in(migration));
	std::optional<model::Migration> result = migration;
	const auto edit = [&](CollectionMetadata *collection) {
		if (!is_at_same_step(seen, *collection))
			return;
		if (is_stuck)
			collection::give_up_drain(collection);
		else
			collection::advance_migration(collection);
		result = collection->sharding.migration;
	};
	store_.change([&](model::ClusterState *state) { collection::edit_collection(state, seen, edit); }, kStepTimeout);
	log_step(seen, migration, result);
}

/* Jobs run at leaders, and no client may ever ask for a takeover in a shard that is being filled. */
bool Controller::replace_silent_leaders(const model::Migration &migration, CollectionMetadata *collection) const
{
	const std::set<model::ShardId> shards = collection::shards_in(migration);
	bool has_changed = false;
	for (auto &entry : collection->shards) {
		model::ShardPlacement &shard = entry.second;
		if (!shards.contains(entry.first))
			continue;
		const bool is_silent = network_.is_silent(shard.leader);
		const auto heir = std::ranges::find_if(shard.replicas, [&](const auto &replica) {
			return shard.is_readable(replica.first) && !network_.is_silent(replica.first) &&
				   (is_silent || !is_idle(replica.first));
		});
		if (heir == shard.replicas.end() || !(is_silent || is_idle(shard.leader)))
			continue;
		shard.leader = heir->first;
		shard.epoch++;
		has_changed = true;
	}
	return has_changed;
}

/* A peer in recovery mode answers, but leads nothing. It registers as a listener. */
bool Controller::is_idle(PeerId peer) const
{
	const consensus::StatePtr state = store_.state();
	const auto found = state->peers.find(peer);
	return found != state->peers.end() && found->second.is_listener;
}

/* Each failed pause doubles the time until the next, so a dead target costs the clients little. */
bool Controller::is_overdue(const CollectionMetadata &seen, const model::Migration &migration)
{
	if (migration.stage != MigrationStage::kDraining)
		return false;
	Pauses &pauses = pauses_[seen.number];
	const model::Stamp routing = seen.shards.at(migration.relays.begin()->first.to).routing;
	if (pauses.routing != routing) {
		pauses.routing = routing;
		pauses.until = Clock::now() + kLongestDrain;
		pauses.next = pauses.until + kLongestDrain * (1 << std::min(pauses.failed++, kMostDrainDoublings));
	}
	return Clock::now() >= pauses.until;
}

void Controller::tend_rebalance(const model::ClusterState &seen)
{
	model::ClusterState next = seen;
	std::string news = collection::advance_rebalance(&next, method_);
	if (news.empty() || (balancing_move(seen) && waits_for_backup(seen)))
		return;
	store_.change([&](model::ClusterState *state) { news = collection::advance_rebalance(state, method_); },
				  kStepTimeout);
	if (!news.empty())
		spdlog::info("rebalance: {}", news);
}

/* A backup begins again when a table is dropped under it. Healing and requested moves do not wait for it. */
bool Controller::waits_for_backup(const model::ClusterState &state)
{
	if (saved_at_ && Clock::now() < *saved_at_ + kLookAtBackup)
		return true;
	const bool waits = is_anyone_saving(state);
	if (waits && !saved_at_)
		spdlog::info("rebalance: it waits for a backup or snapshot");
	saved_at_ = waits ? std::optional(Clock::now()) : std::nullopt;
	return waits;
}

bool Controller::is_anyone_saving(const model::ClusterState &state)
{
	std::vector<peer::PendingCall> calls;
	for (const auto &peer : state.peers)
		if (peer.first != network_.options().peer_id && !network_.is_silent(peer.first))
			calls.push_back(network_.start_call(peer.first, kSavingMethod, "", Clock::now() + kWaitAtBarrier));
	bool is_saving = is_saving_();
	for (const peer::PendingCall &call : calls) {
		try {
			is_saving = !call->await().empty() || is_saving;
		} catch (const model::Error &error) {
			spdlog::debug("a peer did not tell whether it saves its tables: {}", error.what());
		}
	}
	return is_saving;
}

/* Waits until the peers with replicas of these shards know the collection's revision. One that does not
 * answer is cut off, and may serve old data in any case. */
Controller::Barrier Controller::barrier(const CollectionMetadata &seen, const std::set<model::ShardId> &shards)
{
	const PeerId self = network_.options().peer_id;
	std::map<PeerId, peer::PendingCall> calls;
	Barrier peers{{self}, {}};
	for (const model::ShardId id : shards)
		for (const auto &replica : seen.shards.at(id).replicas)
			if (const PeerId peer = replica.first; network_.is_silent(peer))
				peers.down.insert(peer);
			else if (peer != self && !calls.contains(peer))
				calls[peer] = network_.start_call(peer, kSeenMethod, std::to_string(seen.revision),
												  Clock::now() + kWaitAtBarrier);
	for (const auto &call : calls) {
		try {
			call.second->await();
			peers.passed.insert(call.first);
		} catch (const model::Error &error) {
			if (error.kind() == model::ErrorKind::kInternal)
				peers.down.insert(call.first);
			spdlog::debug("peer {} has not confirmed revision {}: {}", call.first, seen.revision, error.what());
		}
	}
	return peers;
}

} /* namespace vecext::resharding */
