/*
 * placement.cpp: see placement.h.
 */
#include "collection/placement.h"

#include <algorithm>

#include "model/error.h"

namespace vecext::collection {

using model::PeerId;

uint32_t initial_shard_count(const model::CollectionConfig &config)
{
	return config.sharding_method == model::ShardingMethod::kCustom ? 0 : config.shard_number;
}

std::vector<PeerId> peers_for_shards(const model::ClusterState &state, const std::set<PeerId> &unreachable)
{
	std::vector<PeerId> peers;
	for (const auto &[id, peer] : state.peers)
		if (peer.joined && !peer.leaving)
			peers.push_back(id);
	if (peers.empty())
		throw model::internal("the cluster has no peer that can take a shard");
	std::map<PeerId, size_t> replicas;
	for (const auto &[name, collection] : state.collections)
		for (const auto &[id, shard] : collection->shards)
			for (const auto &replica : shard.replicas)
				replicas[replica.first]++;
	const auto rank = [&](PeerId peer) { return std::pair(unreachable.contains(peer), replicas[peer]); };
	std::stable_sort(peers.begin(), peers.end(), [&](PeerId a, PeerId b) { return rank(a) < rank(b); });
	return peers;
}

model::Placement place_shards(uint32_t count, const std::vector<PeerId> &peers)
{
	model::Placement shards;
	for (model::ShardId id = 0; id < count; id++) {
		const PeerId peer = peers[id % peers.size()];
		shards[id] = {.replicas = {{peer, model::ReplicaState::kInitializing}}, .leader = peer};
	}
	return shards;
}

model::Placement placement_of(const model::CollectionMetadata &collection, PeerId self)
{
	if (!collection.shards.empty())
		return collection.shards;
	model::Placement shards;
	for (model::ShardId id = 0; id < initial_shard_count(collection.config); id++)
		shards[id] = {.replicas = {{self, model::ReplicaState::kActive}}, .leader = self};
	return shards;
}

bool has_replica(const model::Placement &shards, PeerId peer, model::ReplicaState state)
{
	return std::any_of(shards.begin(), shards.end(), [&](const auto &shard) {
		const auto found = shard.second.replicas.find(peer);
		return found != shard.second.replicas.end() && found->second == state;
	});
}

bool is_member(const model::ClusterState &state, PeerId peer)
{
	const auto found = state.peers.find(peer);
	return found != state.peers.end() && !found->second.leaving;
}

} /* namespace vecext::collection */
