/*
 * local_peer.cpp: see local_peer.h.
 */
#include "dispatch/local_peer.h"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "base/scheduling/retries.h"
#include "collection/metadata/placement.h"
#include "collection/replica_service.h"
#include "collection/reports.h"
#include "collection/table_of_content.h"
#include "consensus/succession.h"
#include "dispatch/peer_report.h"
#include "dispatch/shard_service.h"
#include "dispatch/transfer_comments.h"
#include "peer/messages.h"
#include "peer/network.h"
#include "progress.pb.h"
#include "replication/replication.h"

namespace vecext::dispatch {

using collection::Reconciler;
using collection::TableOfContent;
using model::ClusterState;

namespace {

constexpr std::chrono::seconds kWaitAtStart{10}, kActivationTimeout{10}, kWaitForFirstMark{3};
/* All are short, since a waiting call holds one of the network's threads. */
constexpr std::chrono::seconds kWaitForGoal{1}, kWaitForCatchUp{2}, kWaitForTables{5};
constexpr std::chrono::milliseconds kBuildPollPeriod{5};

/* Adoption drops what the cluster does not know, so it must never meet another node's database. */
void claim_database(const TableOfContent &toc, const ClusterState &state)
{
	if (const auto identity = toc.catalog().load_identity()) {
		if (state.ancestors.contains(identity->cluster_id) && identity->peer == toc.peer_id())
			toc.catalog().enter_successor(state.id);
		else if (identity->cluster_id != state.id || identity->peer != toc.peer_id())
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

/* Without this, a standby that lacks acknowledged updates would serve them as an active replica. */
void distrust_tables(consensus::Store &store, model::PeerId self)
{
	if (!collection::is_member(*store.state(), self))
		return;
	spdlog::warn("PostgreSQL has failed over or was restored, and may lack commits; this peer's replicas are compared "
				 "with the others before they serve again");
	try {
		maintenance::distrust_own_replicas(store, self);
	} catch (const model::Error &error) {
		throw model::Error(model::ErrorKind::kUnavailable,
						   fmt::format("PostgreSQL has failed over, and this peer needs a majority of the cluster "
									   "before it uses the new server: {}",
									   error.what()));
	}
}

Reconciler::StatePtr claimed_state(const TableOfContent &toc, consensus::Store &store)
{
	claim_database(toc, *store.state());
	toc.catalog().watch_timeline([&store, self = toc.peer_id()] { distrust_tables(store, self); });
	auto stored = std::make_shared<const ClusterState>(stored_state(toc));
	const auto revive = [&](ClusterState *state) {
		return consensus::revive_lost_shards(state, *stored, toc.peer_id());
	};
	if (ClusterState known = *store.state(); known.revision >= stored->revision && revive(&known)) {
		store.change(revive, kActivationTimeout);
		spdlog::warn("this peer has the last points of shards that were lost with its removal, and serves them again");
	}
	return stored;
}

bool is_saving_tables(const TableOfContent &toc)
{
	return std::ranges::any_of(toc.names(), [&](const std::string &name) {
		const auto found = toc.find(name);
		return found && found->is_being_saved();
	});
}

std::optional<model::WriteLock> write_lock_from(const progress::Goal::WriteLock &message)
{
	if (!message.is_set())
		return std::nullopt;
	return message.has_message() ? model::WriteLock{message.message()} : model::WriteLock{};
}

} /* namespace */

ClusterState stored_state(const TableOfContent &toc)
{
	ClusterState state = toc.state();
	state.quota = toc.catalog().load_quota();
	if (state.write_lock)
		state.level = std::max(state.level, model::kLevelWriteLock);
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
	: toc_(toc), store_(store), replication_(replication),
	  version_{network.options().version, network.options().levels.highest},
	  revision_at_start_(store.state()->revision), jobs_(toc, store),
	  controller_(store, network, toc.rules().transfer_method, [&toc] { return is_saving_tables(toc); }),
	  activator_(store, network),
	  reconciler_(claimed_state(toc, store), [this](const auto &name, const auto &state) { adopt(name, state); }),
	  rollback_guard_(toc, store, replication), names_(toc, store, network, rollback_guard_),
	  caretaker_(toc, store, network)
{
	const auto open_storage = [&toc](const shard::ShardAddress &address, model::Stamp stamp) {
		const auto found = toc.find(address.name);
		return found && found->number() == address.collection
				   ? collection::ReplicaService(*found).open_storage(address.shard, stamp)
				   : nullptr;
	};
	names_.ask_for_mark(); /* the etcd of an older copy may not run */
	replication_.start(open_storage, toc.make_probe());
	write_lock_revision_ = stored_state(toc).revision;
	store_.watch([this](const consensus::StatePtr &state) {
		if (!collection::is_member(*state, toc_.peer_id())) /* a removed peer keeps what it has */
			return;
		enforce_write_lock(state->revision, state->write_lock);
		rollback_guard_.hear(state->peers.at(toc_.peer_id()).mark);
		replication_.see(state);
		if (!replication_.is_suspended()) /* or another replica could be dropped in favour of this peer's */
			controller_.see(state);
		reconciler_.see(state);
	});
	serve(network);
	rollback_guard_.start();
	rollback_guard_.mark_now(kWaitForFirstMark);
	reconciler_.await_all(revision_at_start_, Clock::now() + kWaitAtStart);
}

LocalPeer::~LocalPeer()
{
	store_.watch({});
}

bool LocalPeer::has_caught_up()
{
	if (replication_.is_suspended())
		return false;
	/* A later repair leaves the peer ready, since it can read from other replicas meanwhile. */
	if (!was_in_sync_ && !replication_.is_recovering())
		was_in_sync_ = true;
	return (was_in_sync_ && reconciler_.await_all(revision_at_start_, Clock::now())) ||
		   !collection::is_member(*store_.state(), toc_.peer_id());
}

model::ClusterStatus LocalPeer::status()
{
	model::ClusterStatus now = store_.status();
	now.pending_operations = reconciler_.pending_jobs();
	const consensus::StatePtr state = store_.state();
	now.level = state->level;
	for (const auto &entry : now.peers) {
		model::PeerVersion &version = now.versions[entry.first];
		if (entry.first == now.peer_id) /* the state lacks a removed peer */
			version = version_;
		else if (const auto peer = state->peers.find(entry.first); peer != state->peers.end())
			version = {peer->second.version, peer->second.level};
		if (const auto peer = state->peers.find(entry.first); peer != state->peers.end())
			version.zone = peer->second.zone;
	}
	return now;
}

/* ---- following the state ---- */

/* Not left to adoption, which waits for PostgreSQL. This peer's etcd can be behind the catalog after a
 * crash, and behind the peer that has told of a new lock. */
void LocalPeer::enforce_write_lock(model::Revision revision, const std::optional<model::WriteLock> &lock)
{
	const std::lock_guard guard(write_lock_mutex_);
	if (revision < write_lock_revision_)
		return;
	toc_.write_gate().set_lock(lock);
	write_lock_revision_ = revision;
}

void LocalPeer::adopt(const std::string &name, const ClusterState &state)
{
	if (name == Reconciler::kShared) {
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
	const model::CollectionMetadata &adopted = *found->second;
	activator_.add({toc_.peer_id(), name, adopted.number, adopted.sharding.last_stamp});
}

/* ---- answers to peers ---- */

void LocalPeer::serve(peer::Network &network)
{
	network.serve(kAppliedMethod, peer::Pool::kQuick, [this](std::string_view request, const peer::Caller &) {
		return await(peer::parse<progress::Goal>(request)).SerializeAsString();
	});
	network.serve(kQuotaUsageMethod, peer::Pool::kQuick,
				  [this](std::string_view, const peer::Caller &) { return quota_usage().SerializeAsString(); });
	network.serve(kTelemetryMethod, peer::Pool::kQuick,
				  [this](std::string_view, const peer::Caller &) { return report().SerializeAsString(); });
	network.serve(kTransfersMethod, peer::Pool::kQuick, [this](std::string_view name, const peer::Caller &) {
		return transfers(std::string(name)).SerializeAsString();
	});
	network.serve(kCatchUpMethod, peer::Pool::kPeers, [this](std::string_view name, const peer::Caller &) {
		catch_up_relays(std::string(name));
		return std::string();
	});
	network.serve(kDependentsMethod, peer::Pool::kStorage,
				  [this](std::string_view name, const peer::Caller &) { return dependent_object(std::string(name)); });
	serve_shards(network, toc_.memory_limit(),
				 [this](uint64_t number, const std::string &name, model::Revision revision, model::Deadline deadline) {
					 return collection_at(number, name, revision, deadline.time);
				 });
}

std::shared_ptr<collection::Collection> LocalPeer::collection_at(uint64_t number, const std::string &name,
																 model::Revision revision, Clock::time_point until)
{
	auto found = toc_.find(name);
	if (found && found->number() == number && found->metadata()->revision >= revision)
		return found;
	/* While a change is blocked, the old tables serve on. The call names the columns that it may use. */
	const bool has_attempted =
		reconciler_.await_attempt(name, revision, std::min(until, Clock::now() + kWaitForTables));
	const bool is_current = reconciler_.is_done(name, revision);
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

progress::Progress LocalPeer::await(const progress::Goal &goal, Clock::time_point until)
{
	progress::Progress answer;
	if (goal.has_write_lock())
		enforce_write_lock(goal.revision(), write_lock_from(goal.write_lock()));
	else if (!await_tables(goal, std::min(until, Clock::now() + kWaitForGoal)))
		return answer;
	answer.set_reached(true);
	answer.set_revision(store_.state()->revision);
	return answer;
}

bool LocalPeer::await_tables(const progress::Goal &goal, Clock::time_point until)
{
	if (!reconciler_.await(goal.collection(), goal.revision(), until))
		return has_dropped(goal);
	if (goal.all_collections())
		reconciler_.await_all(goal.revision(), until);
	if (const auto found = toc_.find(goal.collection()); found && goal.retry_builds())
		found->indexes().resume();
	for (model::Revision next = goal.revision() + 1; goal.active_replicas() && is_initializing(goal.collection());
		 next++)
		if (!reconciler_.await_attempt(goal.collection(), next, until))
			return false;
	return scheduling::wait_until(
		until, [&] { return is_built(goal); }, scheduling::every(kBuildPollPeriod));
}

/* For clients, a collection is gone after the first attempt to drop it. Its tables follow when their readers are done. */
bool LocalPeer::has_dropped(const progress::Goal &goal)
{
	const std::string &name = goal.collection();
	return name != Reconciler::kShared && reconciler_.await_attempt(name, goal.revision(), Clock::now()) &&
		   !store_.state()->collections.contains(name) && !toc_.find(name);
}

bool LocalPeer::is_initializing(const std::string &name)
{
	const auto found = toc_.find(name);
	return found &&
		   collection::has_replica(found->metadata()->shards, toc_.peer_id(), model::ReplicaState::kInitializing);
}

bool LocalPeer::is_built(const progress::Goal &goal)
{
	const auto found = toc_.find(goal.collection());
	return !found || !goal.has_field() || !found->indexes().lacks_field_index(goal.field());
}

void LocalPeer::catch_up_relays(const std::string &name)
{
	jobs_.catch_up(name, Clock::now() + kWaitForCatchUp);
}

progress::Report LocalPeer::report()
{
	progress::Report answer;
	*answer.mutable_consensus() = consensus_report(status());
	for (const std::string &name : toc_.names()) {
		try {
			const auto found = toc_.get(name);
			model::CollectionInfo info;
			found->indexes().builds().describe(&info);
			progress::Report::Collection entry =
				collection_report(info.status, collection::local_shards(*found->live_state()));
			*entry.mutable_transfers() = transfers(name);
			(*answer.mutable_collections())[found->number()] = std::move(entry);
		} catch (const model::Error &error) {
			if (error.kind() != model::ErrorKind::kNotFound) /* dropped meanwhile */
				throw;
		}
	}
	return answer;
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
	for (const model::LocalShardInfo &shard : collection::local_shards(*found->live_state()))
		for (const auto &meter : replication_.transfers({found->number(), found->name(), shard.shard_id}))
			add({shard.shard_id, shard.shard_id}, meter.first, comment_on(meter.second, shard.points_count));
	for (const resharding::RelayProgress &relay : jobs_.progress(found->name()))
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
