/*
 * cluster_shards.cpp: Cluster's requests about shards. Most only begin something that leaders and the
 * controller carry on, and then watch the state.
 */
#include <spdlog/spdlog.h>

#include <algorithm>

#include "base/scheduling/retries.h"
#include "collection/metadata/migration_steps.h"
#include "collection/metadata/rebalance.h"
#include "collection/metadata/shard_changes.h"
#include "collection/metadata/transfers.h"
#include "collection/table_of_content.h"
#include "dispatch/cluster.h"
#include "dispatch/peer_report.h"
#include "peer/messages.h"
#include "peer/network.h"
#include "progress.pb.h"
#include "replication/courier.h"
#include "shard/routing/replica_set.h"

namespace vecext::dispatch {

using model::CollectionMetadata;
using model::MigrationStage;

namespace {

constexpr std::chrono::milliseconds kWatchPeriod{5}, kClaimPeriod{100};
constexpr std::chrono::seconds kWaitForProgress{1}, kWaitForRelays{3}, kWaitForSize{10}, kClaimTimeout{10};
constexpr std::chrono::seconds kWaitForSource{3};

template <class... Kinds> bool is_one_of(const model::ShardOperation &operation)
{
	return (std::holds_alternative<Kinds>(operation) || ...);
}

/* Whether the cluster has taken the steps that follow from the operation. */
bool has_settled(const model::ShardOperation &operation, const CollectionMetadata &collection)
{
	if (const auto *drop = std::get_if<model::DropReplica>(&operation)) {
		const auto shard = collection.shards.find(drop->shard);
		return shard == collection.shards.end() || !shard->second.leaving.contains(drop->peer);
	}
	const std::optional<model::Migration> &migration = collection.sharding.migration;
	if (!migration)
		return true;
	if (const auto *clean = std::get_if<model::CleanShard>(&operation))
		return !migration->cleaning.contains(clean->shard);
	if (is_one_of<model::StartResharding, model::ReplicatePoints>(operation))
		return migration->stage != MigrationStage::kStarting;
	if (is_one_of<model::CommitReadHashRing>(operation))
		return !migration->pauses_updates();
	return !is_one_of<model::FinishResharding, model::AbortResharding, model::AbortTransfer>(operation) ||
		   migration->stage < MigrationStage::kFinishing;
}

/* The controller takes these two back if a peer does not do its part. */
void require_effect(const model::ShardOperation &operation, const CollectionMetadata &collection)
{
	const std::optional<model::Migration> &migration = collection.sharding.migration;
	if (is_one_of<model::CommitReadHashRing>(operation) && !(migration && migration->has_switched()))
		throw model::Error(model::ErrorKind::kUnavailable,
						   "the new shards did not catch up in time, so the old ones still serve. Try again");
	const auto *drop = std::get_if<model::DropReplica>(&operation);
	const auto shard = drop ? collection.shards.find(drop->shard) : collection.shards.end();
	if (shard != collection.shards.end() && shard->second.replicas.contains(drop->peer))
		throw model::Error(model::ErrorKind::kUnavailable,
						   fmt::format("the replica stays, since no other one of shard {} answers", drop->shard));
}

/* The replica whose rows the operation would replace or drop, as `to`. A drop has no `from`. */
std::optional<model::TransferRequest> replica_at_stake(const model::ShardOperation &operation)
{
	return std::visit(
		[]<class Request>(const Request &request) -> std::optional<model::TransferRequest> {
			if constexpr (std::is_same_v<Request, model::DropReplica>)
				return model::TransferRequest{.shard = request.shard, .to = request.peer};
			else if constexpr (std::is_base_of_v<model::TransferRequest, Request> &&
							   !std::is_same_v<Request, model::AbortTransfer>)
				if (request.to_shard.value_or(request.shard) == request.shard)
					return request;
			return std::nullopt;
		},
		operation);
}

bool is_ready_to_switch(const CollectionMetadata &collection)
{
	const std::optional<model::Migration> &migration = collection.sharding.migration;
	return !migration || migration->stage > MigrationStage::kCopied || collection::is_copied(*migration);
}

/* A shard that cannot be read now has no size. */
void add_size(const collection::TableOfContent &toc, model::PlannedMove *move)
{
	try {
		const collection::StatePtr state = toc.get(move->collection)->state();
		const shard::ReadOptions options{std::chrono::steady_clock::now() + kWaitForSize};
		const shard::ShardStatus status =
			collection::ShardReads(state->shards, state->schema, options, {{move->shard}}).status({{}, true});
		move->points = status.points;
		move->bytes = status.table_bytes;
	} catch (const model::Error &error) {
		spdlog::debug("shard {} of collection {} did not tell its size: {}", move->shard, move->collection,
					  error.what());
	}
}

} /* namespace */

/* Null at the deadline. */
std::shared_ptr<const CollectionMetadata> Cluster::watch(
	const std::string &name, const std::function<bool(const CollectionMetadata &)> &condition,
	Clock::time_point until) const
{
	for (scheduling::Retries looks(until, scheduling::every(kWatchPeriod));;) {
		if (auto collection = collection::collection_named(*store_.state(), name); condition(*collection))
			return collection;
		if (!looks.pause_or_expire())
			return nullptr;
		require_membership();
	}
}

/* An idle replica stays active while its peer is down, so the placement cannot tell whether a source is left. */
void Cluster::require_running_source(const std::string &name, const model::ShardOperation &operation)
{
	const std::optional<model::TransferRequest> stake = replica_at_stake(operation);
	if (!stake)
		return;
	const model::TransferRequest target = *stake;
	const consensus::StatePtr state = store_.state();
	CollectionMetadata collection = *collection::collection_named(*state, name);
	const model::ShardPlacement shard = collection::shard_in(&collection, target.shard);
	std::set<model::PeerId> sources;
	for (const auto &replica : shard.replicas)
		if (replica.first != target.to && shard.is_readable(replica.first))
			sources.insert(replica.first);
	const bool rewrites = shard.is_readable(target.to) && sources.contains(target.from);
	if (rewrites)
		sources = {target.from};
	if (!shard.replicas.contains(target.to) || sources.empty() || sources.contains(toc_.peer_id()))
		return;
	collection::apply_shard_operation(operation, toc_.rules(), *state, &collection); /* its refusals come first */
	for (const auto &call : start_calls(sources, replication::kHealthMethod, "", Clock::now() + kWaitForSource)) {
		try {
			call.second->await();
			return;
		} catch (const model::Error &error) {
			spdlog::debug("peer {} is no source for shard {}: {}", call.first, target.shard, error.what());
		}
	}
	throw model::Error(model::ErrorKind::kUnavailable,
					   fmt::format("the replica stays, since no {} of shard {} answers. If peer {} is lost, "
								   "drop its replica, or remove it with force=true",
								   rewrites ? "source" : "other one", target.shard, *sources.begin()));
}

bool Cluster::change_shards(const std::string &name, const model::ShardOperation &operation,
							std::chrono::seconds timeout)
{
	require_membership();
	require_running_source(name, operation);
	const bool switches = is_one_of<model::CommitReadHashRing>(operation);
	if (switches || is_one_of<model::FinishMigratingPoints>(operation))
		watch(name, is_ready_to_switch, Clock::now() + timeout);
	const Clock::time_point until = Clock::now() + timeout;
	const std::string own_name = apply(collection::ChangeShards{name, operation}, timeout).collection;
	const auto settled = watch(
		own_name, [&](const CollectionMetadata &collection) { return has_settled(operation, collection); }, until);
	if (!settled && (switches || is_one_of<model::DropReplica>(operation)))
		throw model::Error(model::ErrorKind::kUnavailable,
						   fmt::format("the change has begun, but has not ended within {} seconds", timeout.count()));
	if (!settled)
		return false;
	require_effect(operation, *settled);
	await_revision(own_name, settled->revision, until);
	return true;
}

void Cluster::await_known(const std::string &name)
{
	const auto collection = collection::collection_named(*store_.state(), name);
	await_revision(collection->name, collection->revision, Clock::now() + kClaimTimeout);
}

void Cluster::lead_shard(const std::string &name, model::ShardId shard, const std::atomic<bool> &stop)
{
	const model::PeerId self = toc_.peer_id();
	for (; !stop; scheduling::pause_for(kClaimPeriod)) {
		require_membership();
		CollectionMetadata next = *collection::collection_named(*store_.state(), name);
		const model::ShardPlacement before = collection::shard_in(&next, shard);
		if (before.leader == self && before.is_readable(self))
			return await_known(name);
		if (store_.state()->peers.at(self).is_listener)
			throw model::bad_request(fmt::format("Peer {} is a listener. Restore the snapshot on another peer", self));
		const auto claim = [&](CollectionMetadata *collection) { collection::claim_shard(collection, shard, self); };
		claim(&next);
		if (next.shards.at(shard) != before)
			store_.change([&](model::ClusterState *state) { collection::edit_collection(state, next, claim); },
						  kClaimTimeout);
		else if (before.leader != self &&
				 network_.silence(before.leader) > kClaimTimeout + network_.options().silence_timeout)
			throw model::internal(
				fmt::format("Shard {} of collection `{}` is on peer {}, which does not answer. Start that "
							"peer, or remove it with force=true",
							shard, next.name, before.leader));
	}
	throw model::Error(model::ErrorKind::kUnavailable, "the recovery was stopped");
}

void Cluster::catch_up_relays(const std::string &name, model::ShardId shard)
{
	const auto collection = collection::collection_named(*store_.state(), name);
	const std::optional<model::Migration> &migration = collection->sharding.migration;
	if (!migration || !migration->runs_relays() ||
		std::ranges::none_of(migration->relays, [shard](const auto &relay) { return relay.first.to == shard; }))
		return;
	const std::set<model::PeerId> leader = {collection->shards.at(shard).leader};
	try {
		for (const auto &call : start_calls(leader, kCatchUpMethod, collection->name, Clock::now() + kWaitForRelays))
			if (call.second)
				call.second->await();
			else
				local_.catch_up_relays(collection->name);
	} catch (const model::Error &error) {
		spdlog::debug("the relays of shard {} of collection {} have not caught up: {}", shard, name, error.what());
	}
}

/* Only leaders know the progress. One that does not answer leaves its transfers without a comment. */
void Cluster::add_progress(const std::string &name, model::CollectionClusterInfo *info)
{
	std::set<model::PeerId> leaders;
	for (const model::TransferInfo &transfer : info->transfers)
		leaders.insert(info->shards.at(transfer.to_shard.value_or(transfer.shard)).leader);
	for (const auto &call : start_calls(leaders, kTransfersMethod, name, Clock::now() + kWaitForProgress)) {
		progress::Transfers answer;
		try {
			answer = call.second ? peer::parse<progress::Transfers>(call.second->await()) : local_.transfers(name);
		} catch (const model::Error &error) {
			spdlog::debug("peer {} did not tell of its transfers: {}", call.first, error.what());
		}
		add_comments(answer, &info->transfers);
	}
}

model::Rebalance Cluster::rebalance(const model::RebalanceRequest &request, std::chrono::seconds timeout)
{
	require_membership();
	const collection::UnfitPeers unfit = unfit_peers();
	model::PlannedMoves moves;
	store_.change([&](model::ClusterState *state) { moves = collection::plan_rebalance(*state, request, unfit); },
				  timeout);
	for (model::PlannedMove &move : moves)
		add_size(toc_, &move);
	model::Rebalance plan{.moves = std::make_shared<const model::PlannedMoves>(std::move(moves))};
	if (request.dry_run)
		return plan;
	plan.status = plan.moves->empty() ? model::RebalanceStatus::kDone : model::RebalanceStatus::kRunning;
	const auto start = [&](model::ClusterState *state) {
		collection::refuse_second_rebalance(*state);
		state->rebalance = plan;
		for (auto &peer : state->peers)
			peer.second.is_drained = request.drain.contains(peer.first);
	};
	await_revision(collection::Reconciler::kShared, store_.change(start, timeout), Clock::now() + timeout);
	spdlog::info("rebalance: {} moves are planned", plan.moves->size());
	return plan;
}

bool Cluster::stop_rebalance(std::chrono::seconds timeout)
{
	require_membership();
	bool was_running = false;
	const model::Revision revision =
		store_.change([&](model::ClusterState *state) { was_running = collection::stop_rebalance(state); }, timeout);
	await_revision(collection::Reconciler::kShared, revision, Clock::now() + timeout);
	if (was_running)
		spdlog::info("rebalance: stopped on request");
	return was_running;
}

} /* namespace vecext::dispatch */
