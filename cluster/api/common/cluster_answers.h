/*
 * cluster_answers.h: what REST and gRPC both say about a cluster.
 */
#pragma once

#include "model/cluster_status.h"
#include "model/error.h"

namespace vecext::api {

/* Features that a cluster refuses by name. */
inline constexpr char kShardChanges[] = "Changing a collection's shards (transfers, replicas, shard keys, resharding)";
inline constexpr char kShardKeys[] = "Custom sharding with shard keys";

inline model::Error standalone_error()
{
	return {model::ErrorKind::kStandalone, "Qdrant is running in standalone mode"};
}

/* An initializing shard has no table yet. */
inline uint64_t local_points_of(const model::CollectionClusterInfo &info, model::ShardId shard)
{
	const auto found = info.local_points.find(shard);
	return found == info.local_points.end() ? 0 : found->second;
}

struct Transfer {
	model::ShardId shard;
	model::PeerId from, to;
	std::string_view method;
};

/* Operators see a repair as Qdrant shows one: as a transfer that keeps its source. */
inline std::vector<Transfer> transfers_of(const model::Placement &shards)
{
	std::vector<Transfer> transfers;
	for (const auto &[id, shard] : shards)
		for (const auto &[peer, state] : shard.replicas)
			if (state == model::ReplicaState::kRecovery || state == model::ReplicaState::kPartial)
				transfers.push_back(
					{id, shard.leader, peer, shard.full_copies.contains(peer) ? "stream_records" : "wal_delta"});
	return transfers;
}

} /* namespace vecext::api */
