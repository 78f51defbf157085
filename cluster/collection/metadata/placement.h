/*
 * placement.h: which peers get new shards. All functions are pure.
 */
#pragma once

#include <set>

#include "model/cluster_state.h"

namespace vecext::collection {

/* The peers that could not serve a new shard now. */
struct UnfitPeers {
	std::set<model::PeerId> unreachable{}, full{};

	/* 0 for a fit peer. A full one still serves reads, so it goes before an unreachable one. */
	int rank(model::PeerId peer) const { return unreachable.contains(peer) ? 2 : int{full.contains(peer)}; }
};

/* A collection with custom sharding begins without shards. */
uint32_t initial_shard_count(const model::CollectionConfig &config);

/* The peers that may get shards, best first: fit ones, then those with the fewest
 * replicas, then those that lead the fewest. Throws kInternal when there is none. */
std::vector<model::PeerId> peers_for_shards(const model::ClusterState &state, const UnfitPeers &unfit);

/* The `replication_factor` of the shard's key, or else of the collection. */
uint32_t wanted_replicas(const model::CollectionConfig &config, const model::ShardPlacement &shard);

/* Whether the `placement` of the shard's key allows the peer. It allows all once its own peers are removed. */
bool is_home(const model::ClusterState &state, const model::ShardPlacement &shard, model::PeerId peer);

/* How many of `holders`, other than `peer`, are in its zone. */
size_t zone_mates(const model::ClusterState &state, const std::set<model::PeerId> &holders, model::PeerId peer);

/* How many more pairs of a shard's replicas share a zone after this move. */
int added_zone_pairs(const model::ClusterState &state, std::set<model::PeerId> holders, model::PeerId from,
					 model::PeerId to);

/* Deals initializing replicas to the peers in turn, `factor` for each shard but at most one for each
 * peer. A peer loses its turn to a fitter one, and then to one whose zone has fewer of the shard's replicas.
 * Of a shard's fittest peers, the one that leads the fewest so far leads it. */
model::Placement place_shards(const model::ClusterState &state, uint32_t count, uint32_t factor,
							  const std::vector<model::PeerId> &peers, const UnfitPeers &unfit);

/* Gives listeners the replicas of new shards that the other peers were too few for. */
void add_listeners(const model::ClusterState &state, uint32_t factor, model::Placement *shards);

/* The collection's placement. A single node stores none: there every shard is active on `self`. */
model::Placement placement_of(const model::CollectionMetadata &collection, model::PeerId self);

bool has_replica(const model::Placement &shards, model::PeerId peer, model::ReplicaState state);

/* False once the peer's removal has begun. */
bool is_member(const model::ClusterState &state, model::PeerId peer);

} /* namespace vecext::collection */
