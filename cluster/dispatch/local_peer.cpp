/*
 * local_peer.cpp: see local_peer.h.
 */
#include "dispatch/local_peer.h"

#include <spdlog/spdlog.h>

#include "collection/placement.h"
#include "collection/table_of_content.h"
#include "dispatch/shard_service.h"
#include "dispatch/transfer_comments.h"
#include "peer/network.h"
#include "progress.pb.h"
#include "replication/replication.h"

namespace vecext::dispatch {

using collection::Adoption;
using collection::TableOfContent;
using model::ClusterState;

namespace {

constexpr std::chrono::seconds kWaitAtStart{10}, kActivationTimeout{10}, kActivationPause{1};
/* All are short, since a waiting call holds one of the network's threads. */
constexpr std::chrono::seconds kWaitForGoal{1}, kWaitForCatchUp{2}, kWaitForTables{5};
constexpr std::chrono::milliseconds kBuildPollPeriod{5};

/* Adoption drops what the cluster does not know, so it must never meet another node's database. */
void claim_database(const TableOfContent &toc, const ClusterState &state)
{
	if (const auto identity = toc.catalog().load_identity()) {
		if (identity->cluster_id != state.id || identity->peer != toc.peer_id())
			throw std::runtime_error(
				fmt::format("the database belongs to peer {} of cluster {}, but this is peer {} of cluster {}",
							identity->peer, identity->cluster_id, toc.peer_id(), state.id));
		return;
	}
	const ClusterState stored = stored_state(toc);
	for (const auto &entry : stored.collections) {
		const std::string &name = entry.first;
		const auto &mine = entry.second;
		const auto found = state.collections.find(name);
		if (found == state.collections.end() || found->second->number != mine->number ||
			found->second->shards != mine->shards)
			throw std::runtime_error(
				fmt::format("the database has a collection `{}` that is not of cluster {}", name, state.id));
	}
	toc.catalog().enter_cluster({state.id, toc.peer_id(), 0});
}

Adoption::StatePtr claimed_state(const TableOfContent &toc, const consensus::Store &store)
{
	claim_database(toc, *store.state());
	return std::make_shared<const ClusterState>(stored_state(toc));
}

} /* namespace */

ClusterState stored_state(const TableOfContent &toc)
{
	ClusterState state = toc.state();
	state.quota = toc.catalog().load_quota();
	if (const auto identity = toc.catalog().load_identity()) {
		state.id = identity->cluster_id;
		state.revision = identity->revision;
	}
	for (auto &entry : state.collections) {
		auto &metadata = entry.second;
		const auto placed = std::make_shared<model::CollectionMetadata>(*metadata);
		placed->shards = collection::placement_of(*metadata, toc.peer_id());
		state.revision = std::max(state.revision, placed->revision);
		metadata = placed;
	}
	return state;
}

LocalPeer::LocalPeer(TableOfContent &toc, consensus::Store &store, peer::Network &network,
					 replication::Replication &replication)
	: toc_(toc), store_(store), replication_(replication), revision_at_start_(store.state()->revision),
	  jobs_(toc, store), steward_(store, network, toc.rules().transfer_method),
	  adoption_(claimed_state(toc, store), [this](const auto &name, const auto &state) { adopt(name, state); }),
	  activator_([this](const std::stop_token &stop) { activate_replicas(stop); })
{
	const auto open_storage = [&toc](const shard::ShardAddress &address, model::Stamp stamp) {
		const auto found = toc.find(address.name);
		return found && found->number() == address.collection ? found->replica_storage(address.shard, stamp) : nullptr;
	};
	replication_.start(open_storage, toc.make_probe());
	store_.watch([this](const consensus::StatePtr &state) {
		if (!collection::is_member(*state, toc_.peer_id())) /* a removed peer keeps what it has */
			return;
		replication_.see(state);
		steward_.see(state);
		adoption_.see(state);
	});
	serve(network);
	adoption_.await_all(revision_at_start_, Clock::now() + kWaitAtStart);
}

LocalPeer::~LocalPeer()
{
	store_.watch({});
}

bool LocalPeer::has_caught_up()
{
	/* A later repair leaves the peer ready, since it can read from other replicas meanwhile. */
	if (!was_in_sync_ && !replication_.is_recovering())
		was_in_sync_ = true;
	return (was_in_sync_ && adoption_.await_all(revision_at_start_, Clock::now())) ||
		   !collection::is_member(*store_.state(), toc_.peer_id());
}

/* ---- following the state ---- */

void LocalPeer::adopt(const std::string &name, const ClusterState &state)
{
	if (name == Adoption::kShared) {
		toc_.adopt_shared(state);
		return;
	}
	toc_.adopt_collection(name, state);
	replication_.see_tables(name);
	jobs_.see_tables(name);
	const auto found = state.collections.find(name);
	if (found == state.collections.end() ||
		!collection::has_replica(found->second->shards, toc_.peer_id(), model::ReplicaState::kInitializing))
		return;
	const std::lock_guard lock(mutex_);
	const model::CollectionMetadata &adopted = *found->second;
	to_activate_[adopted.number] = {toc_.peer_id(), name, adopted.number, adopted.sharding.last_stamp};
	has_tables_.notify_one();
}

/* It has its own thread, since it waits for a majority and adoption must not. */
void LocalPeer::activate_replicas(const std::stop_token &stop)
{
	std::unique_lock lock(mutex_);
	while (has_tables_.wait(lock, stop, [this] { return !to_activate_.empty(); }) && !stop.stop_requested()) {
		const collection::ActivateReplicas change = to_activate_.begin()->second;
		lock.unlock();
		try {
			store_.change([&](ClusterState *state) { collection::apply_change(change, {}, state); },
						  kActivationTimeout);
			lock.lock();
			if (to_activate_.at(change.number).last_stamp == change.last_stamp)
				to_activate_.erase(change.number);
		} catch (const std::exception &error) {
			spdlog::debug("collection {}: its replicas here are not active yet: {}", change.name, error.what());
			lock.lock();
			has_tables_.wait_for(lock, stop, kActivationPause, [] { return false; });
		}
	}
}

/* ---- answers to peers ---- */

void LocalPeer::serve(peer::Network &network)
{
	network.serve(kAppliedMethod, peer::Pool::kQuick, [this](std::string_view request, const peer::Caller &) {
		progress::Goal goal;
		if (!goal.ParseFromArray(request.data(), static_cast<int>(request.size())))
			throw model::internal(std::string("a peer sent a malformed request for ") + kAppliedMethod);
		return await(goal).SerializeAsString();
	});
	network.serve(kQuotaUsageMethod, peer::Pool::kQuick,
				  [this](std::string_view, const peer::Caller &) { return quota_usage().SerializeAsString(); });
	network.serve(kTransfersMethod, peer::Pool::kQuick, [this](std::string_view name, const peer::Caller &) {
		return transfers(std::string(name)).SerializeAsString();
	});
	network.serve(kCatchUpMethod, peer::Pool::kPeers, [this](std::string_view name, const peer::Caller &) {
		catch_up_relays(std::string(name));
		return std::string();
	});
	network.serve(kDependentsMethod, peer::Pool::kStorage,
				  [this](std::string_view name, const peer::Caller &) { return dependent_object(std::string(name)); });
	serve_shards(network,
				 [this](uint64_t number, const std::string &name, model::Revision revision,
						postgres::Deadline deadline) { return collection_at(number, name, revision, deadline.time); });
}

std::shared_ptr<collection::Collection> LocalPeer::collection_at(uint64_t number, const std::string &name,
																 model::Revision revision, Clock::time_point until)
{
	auto found = toc_.find(name);
	if (found && found->number() == number && found->metadata()->revision >= revision)
		return found;
	/* While a change is blocked, the old tables serve on. The call names the columns that it may use. */
	const bool has_attempted = adoption_.await_attempt(name, revision, std::min(until, Clock::now() + kWaitForTables));
	const bool is_current = adoption_.is_done(name, revision);
	found = toc_.find(name);
	if ((has_attempted || is_current) && found && found->number() == number)
		return found;
	if (is_current)
		throw model::collection_not_found(name);
	throw model::Error(
		model::ErrorKind::kUnavailable,
		fmt::format("peer {} has not applied the last change of collection `{}` yet", toc_.peer_id(), name));
}

std::string LocalPeer::dependent_object(const std::string &name)
{
	return toc_.catalog().dependent_object(name).value_or("");
}

progress::Progress LocalPeer::await(const progress::Goal &goal)
{
	const Clock::time_point until = Clock::now() + kWaitForGoal;
	progress::Progress answer;
	if (!adoption_.await(goal.collection(), goal.revision(), until))
		return answer;
	if (goal.all_collections())
		adoption_.await_all(goal.revision(), until);
	if (const auto found = toc_.find(goal.collection()); found && goal.retry_builds())
		found->resume_index_builds();
	for (; !is_built(goal); std::this_thread::sleep_for(kBuildPollPeriod))
		if (Clock::now() >= until)
			return answer;
	answer.set_reached(true);
	answer.set_revision(store_.state()->revision);
	return answer;
}

bool LocalPeer::is_built(const progress::Goal &goal)
{
	const auto found = toc_.find(goal.collection());
	if (!found)
		return true;
	if (goal.active_replicas() &&
		collection::has_replica(found->metadata()->shards, toc_.peer_id(), model::ReplicaState::kInitializing))
		return false;
	return !goal.has_field() || !found->lacks_field_index(goal.field());
}

void LocalPeer::catch_up_relays(const std::string &name)
{
	jobs_.catch_up(name, Clock::now() + kWaitForCatchUp);
}

progress::Transfers LocalPeer::transfers(const std::string &name)
{
	progress::Transfers answer;
	const auto add = [&](model::RelayRoute route, model::PeerId peer, const std::string &comment) {
		progress::Transfers::Transfer *transfer = answer.add_transfers();
		transfer->set_shard(route.from);
		transfer->set_to_shard(route.to);
		transfer->set_to_peer(peer);
		transfer->set_comment(comment);
	};
	const auto found = toc_.get(name);
	for (const model::LocalShardInfo &shard : found->local_shards())
		for (const auto &meter : replication_.transfers({found->number(), found->name(), shard.shard_id}))
			add({shard.shard_id, shard.shard_id}, meter.first, comment_on(meter.second, shard.points_count));
	for (const migration::RelayProgress &relay : jobs_.progress(found->name()))
		add(relay.route, toc_.peer_id(), comment_on(relay));
	return answer;
}

progress::QuotaUsage LocalPeer::quota_usage()
{
	const model::QuotaUsage usage = toc_.quota()->usage();
	const model::QuotaExceeded exceeded = toc_.quota()->exceeded();
	progress::QuotaUsage answer;
	if (usage.resident_memory_percent)
		answer.set_resident_memory_percent(*usage.resident_memory_percent);
	if (usage.disk_usage_percent)
		answer.set_disk_usage_percent(*usage.disk_usage_percent);
	answer.set_exceeded(exceeded.resident_memory || exceeded.disk_usage);
	return answer;
}

} /* namespace vecext::dispatch */
