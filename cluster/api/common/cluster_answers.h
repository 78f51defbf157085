/*
 * cluster_answers.h: what REST and gRPC both say about a cluster.
 */
#pragma once

#include "model/cluster_status.h"
#include "model/error.h"

namespace vecext::api {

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

/* With those under repair. A listener, or a replica that a transfer is adding, has not missed anything. */
inline uint64_t dead_replicas_of(const model::Placement &shards)
{
	using State = model::ReplicaState;
	uint64_t count = 0;
	for (const auto &[id, shard] : shards)
		for (const auto &[peer, state] : shard.replicas) {
			const auto transfer = shard.transfers.find(peer);
			const bool is_new = transfer != shard.transfers.end() && transfer->second.adds_replica;
			count += state == State::kDead || (!is_new && (state == State::kRecovery || state == State::kPartial));
		}
	return count;
}

/* Null without one. The promotion of a tenant is not shown as a resharding. */
inline const model::Migration *resharding_of(const model::CollectionClusterInfo &info)
{
	return info.migration && info.migration->is_resharding() ? &*info.migration : nullptr;
}

} /* namespace vecext::api */
