/*
 * placement.cpp: see placement.h.
 */
#include "collection/metadata/placement.h"

#include <algorithm>
#include <tuple>

#include "model/error.h"

namespace vecext::collection {

using model::PeerId;

uint32_t initial_shard_count(const model::CollectionConfig &config)
{
	return config.sharding_method == model::ShardingMethod::kCustom ? 0 : config.shard_number;
}

std::vector<PeerId> peers_for_shards(const model::ClusterState &state, const UnfitPeers &unfit)
{
	std::vector<PeerId> peers;
	for (const auto &[id, peer] : state.peers)
		if (peer.takes_shards())
			peers.push_back(id);
	if (peers.empty())
		throw model::internal("the cluster has no peer that can take a shard");
	std::map<PeerId, size_t> replicas, led;
	for (const auto &[name, collection] : state.collections)
		for (const auto &[id, shard] : collection->shards)
			for (const auto &replica : shard.replicas) {
				replicas[replica.first]++;
				led[replica.first] += replica.first == shard.leader;
			}
	const auto rank = [&](PeerId peer) { return std::tuple(unfit.rank(peer), replicas[peer], led[peer]); };
	std::stable_sort(peers.begin(), peers.end(), [&](PeerId a, PeerId b) { return rank(a) < rank(b); });
	return peers;
}

uint32_t wanted_replicas(const model::CollectionConfig &config, const model::ShardPlacement &shard)
{
	return shard.key_replicas > 0 ? shard.key_replicas : config.replication_factor;
}

bool is_home(const model::ClusterState &state, const model::ShardPlacement &shard, PeerId peer)
{
	return shard.homes.contains(peer) ||
		   std::ranges::none_of(shard.homes, [&](PeerId home) { return is_member(state, home); });
}

size_t zone_mates(const model::ClusterState &state, const std::set<PeerId> &holders, PeerId peer)
{
	const auto zone_of = [&](PeerId id) {
		const auto found = state.peers.find(id);
		return found == state.peers.end() ? std::string_view() : found->second.zone;
	};
	const std::string_view zone = zone_of(peer);
	if (zone.empty())
		return 0;
	return std::ranges::count_if(holders, [&](PeerId other) { return other != peer && zone_of(other) == zone; });
}

int added_zone_pairs(const model::ClusterState &state, std::set<PeerId> holders, PeerId from, PeerId to)
{
	holders.erase(from);
	return static_cast<int>(zone_mates(state, holders, to)) - static_cast<int>(zone_mates(state, holders, from));
}

model::Placement place_shards(const model::ClusterState &state, uint32_t count, uint32_t factor,
							  const std::vector<PeerId> &peers, const UnfitPeers &unfit)
{
	const size_t copies = std::min<size_t>(factor, peers.size());
	std::map<PeerId, size_t> dealt, led;
	const auto rank = [&](PeerId peer) { return std::pair(unfit.rank(peer), led[peer]); };
	model::Placement shards;
	for (model::ShardId id = 0; id < count; id++) {
		model::ShardPlacement &shard = shards[id];
		std::set<PeerId> holders;
		const auto turn = [&](PeerId peer) {
			return std::tuple(holders.contains(peer), unfit.rank(peer), zone_mates(state, holders, peer), dealt[peer]);
		};
		for (size_t copy = 0; copy < copies; copy++) {
			const PeerId peer = std::ranges::min(peers, {}, turn);
			holders.insert(peer);
			dealt[peer]++;
			shard.replicas[peer] = model::ReplicaState::kInitializing;
			if (copy == 0 || rank(peer) < rank(shard.leader))
				shard.leader = peer;
		}
		led[shard.leader]++;
	}
	return shards;
}

void add_listeners(const model::ClusterState &state, uint32_t factor, model::Placement *shards)
{
	for (auto &shard : *shards)
		for (const auto &[id, peer] : state.peers)
			if (peer.is_listener && peer.joined && !peer.leaving && shard.second.replicas.size() < factor)
				shard.second.replicas.emplace(id, model::ReplicaState::kInitializing);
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
