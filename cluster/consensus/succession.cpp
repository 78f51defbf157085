/*
 * succession.cpp: see succession.h.
 */
#include "consensus/succession.h"

#include <algorithm>

#include "consensus/entries.h"
#include "consensus/peer_changes.h"
#include "model/error.h"

namespace vecext::consensus {

namespace {

using model::ReplicaState;

/* The old cluster may have given out numbers that the survivor has not heard of. These gaps skip them. */
constexpr model::Revision kRevisionGap = 1'000'000'000;
constexpr uint64_t kMemberGap = 1000, kEpochGap = 1000;

/* Without an active replica on the survivor, the in-sync set stays, and waits for one of its peers. */
void pass_to_survivor(model::ShardPlacement *shard, model::PeerId survivor)
{
	shard->keep_leaving_replicas();
	while (!shard->transfers.empty())
		shard->fail_transfer(shard->transfers.begin()->first);
	shard->full_copies.clear();
	const bool leads = shard->has(survivor, ReplicaState::kActive);
	for (auto &replica : shard->replicas) {
		const bool is_in_sync =
			replica.second == ReplicaState::kActive || replica.second == ReplicaState::kInitializing;
		if (leads ? replica.first != survivor : !is_in_sync)
			replica.second = ReplicaState::kDead;
	}
	if (leads)
		shard->leader = survivor;
	shard->epoch += kEpochGap;
}

bool has_other_source(const model::ClusterState &state, const model::ShardPlacement &shard, model::PeerId peer)
{
	return std::ranges::any_of(shard.replicas, [&](const auto &replica) {
		return replica.first != peer && replica.second == ReplicaState::kActive && is_full_member(state, replica.first);
	});
}

void distrust_replica(const model::ClusterState &state, model::ShardPlacement *shard, model::PeerId peer)
{
	/* An initializing replica gets updates too, but only from an active one. */
	if (!shard->replicas.contains(peer) ||
		(shard->has(peer, ReplicaState::kInitializing) && !has_other_source(state, *shard, peer)))
		return;
	/* An older copy would number operations for a second time. And another leader could admit it again for
	 * what it had before. */
	const uint64_t epoch = ++shard->epoch;
	if (shard->has(peer, ReplicaState::kActive) && !has_other_source(state, *shard, peer))
		return;
	/* The other source may be lost for good. These rows are then the best that is left. */
	const bool was_in_sync = shard->has(peer, ReplicaState::kActive) || shard->distrusted.contains(peer);
	if (const auto transfer = shard->transfers.find(peer); was_in_sync && transfer != shard->transfers.end())
		transfer->second.adds_replica = false; /* or the failure of a move would drop them */
	shard->fail_transfer(peer);
	if (shard->replicas.contains(peer))
		shard->set_aside(peer, ReplicaState::kDead);
	shard->epoch = epoch; /* a new leader needs no further one */
	if (was_in_sync)
		shard->distrusted.insert(peer);
}

void doubt_relays(model::CollectionMetadata *collection, model::ShardId shard)
{
	std::optional<model::Migration> &migration = collection->sharding.migration;
	const auto touches = [shard](const auto &relay) { return relay.first.to == shard || relay.first.from == shard; };
	if (migration && migration->runs_relays() && std::ranges::any_of(migration->relays, touches))
		migration->must_abort = true;
}

std::shared_ptr<const model::CollectionMetadata> with_distrust(
	const model::ClusterState &state, const std::shared_ptr<const model::CollectionMetadata> &old, model::PeerId peer)
{
	const auto collection = std::make_shared<model::CollectionMetadata>(*old);
	for (auto &shard : collection->shards) {
		distrust_replica(state, &shard.second, peer);
		if (shard.second.has(peer, ReplicaState::kActive))
			doubt_relays(collection.get(), shard.first);
	}
	return collection->shards == old->shards ? old : collection;
}

/* With another routing, the old rows may belong to other shards. */
bool can_revive(const model::ShardPlacement &shard, const model::ShardPlacement &stored, model::PeerId peer)
{
	const auto is_dead = [](const auto &replica) { return replica.second == ReplicaState::kDead; };
	return stored.has(peer, ReplicaState::kActive) && !shard.replicas.contains(peer) &&
		   shard.routing == stored.routing && std::ranges::all_of(shard.replicas, is_dead);
}

} /* namespace */

model::Revision last_collection_change(const model::ClusterState &state)
{
	model::Revision last = 0;
	for (const auto &named : state.collections)
		last = std::max(last, named.second->revision);
	return last;
}

model::ClusterState successor_of(const model::ClusterState &old, model::PeerId survivor, const std::string &id)
{
	model::ClusterState state = old;
	state.id = id;
	state.ancestors[old.id] = old.revision;
	state.revision = (old.revision / kRevisionGap + 2) * kRevisionGap;
	state.next_member += kMemberGap;
	state.peers.clear();
	model::require_level(&state, model::kLevelReinit, "--reinit");
	if (state.rebalance && state.rebalance->status == model::RebalanceStatus::kRunning)
		state.rebalance->status = model::RebalanceStatus::kStopped;
	for (auto &named : state.collections) {
		const auto collection = std::make_shared<model::CollectionMetadata>(*named.second);
		for (auto &shard : collection->shards)
			pass_to_survivor(&shard.second, survivor);
		named.second = collection;
	}
	return state;
}

void check_continues(const model::ClusterState &state, const Past &past)
{
	if (past.cluster == state.id)
		return;
	const auto ancestor = state.ancestors.find(past.cluster);
	if (ancestor == state.ancestors.end())
		throw model::bad_request("This peer's data belongs to cluster " + past.cluster + ", and cluster " + state.id +
								 " does not continue that one. Check --bootstrap, or join with an empty storage");
	if (past.last_change > ancestor->second)
		throw model::bad_request(
			"This peer knows changes up to revision " + std::to_string(past.last_change) +
			", but the cluster was reinitialized from revision " + std::to_string(ancestor->second) +
			". A return could overwrite newer points. Start this peer with --reinit alone to get at its data, or "
			"join with an empty storage");
}

bool revive_lost_shards(model::ClusterState *state, const model::ClusterState &stored, model::PeerId peer)
{
	bool has_changed = false;
	for (auto &named : state->collections) {
		const auto own = stored.collections.find(named.first);
		if (own == stored.collections.end() || own->second->number != named.second->number)
			continue;
		for (const auto &old : own->second->shards) {
			const auto present = named.second->shards.find(old.first);
			if (present == named.second->shards.end() || !can_revive(present->second, old.second, peer))
				continue;
			const auto collection = std::make_shared<model::CollectionMetadata>(*named.second);
			model::ShardPlacement &shard = collection->shards.at(old.first);
			shard.replicas[peer] = ReplicaState::kActive;
			shard.tables[peer] = old.second.table_of(peer);
			shard.leader = peer;
			shard.epoch++;
			named.second = collection;
			has_changed = true;
		}
	}
	return has_changed;
}

void distrust_replicas(model::ClusterState *state, model::PeerId peer)
{
	for (auto &named : state->collections)
		named.second = with_distrust(*state, named.second, peer);
}

std::optional<std::string> distrust_some_replicas(model::ClusterState *state, model::PeerId peer,
												  const std::string &from)
{
	size_t shards = 0;
	for (auto named = state->collections.lower_bound(from); named != state->collections.end(); ++named) {
		if (shards > 0 && shards + named->second->shards.size() > kMaxChangedKeys / 2)
			return named->first;
		shards += named->second->shards.size();
		named->second = with_distrust(*state, named->second, peer);
	}
	return std::nullopt;
}

} /* namespace vecext::consensus */
