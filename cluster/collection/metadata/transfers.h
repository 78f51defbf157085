/*
 * transfers.h: how operators add, move and drop replicas. The shard's leader does the rest
 * (shard/replica/leader.h). All functions are pure, and throw in Qdrant's words.
 */
#pragma once

#include "model/cluster_state.h"
#include "model/shard_operation.h"

namespace vecext::collection {

model::ShardPlacement &shard_in(model::CollectionMetadata *collection, model::ShardId shard);
void require_peer(const model::ClusterState &state, model::PeerId peer);

/* Gives the peer's replica a new, empty table. */
void renew_table(model::CollectionMetadata *collection, model::ShardPlacement *shard, model::PeerId peer);

/* It sets transfer.adds_replica. The source need not be active, but some replica must. An active
 * target keeps its table and stays active. Any other gets a new table, unless the method is wal_delta. */
void start_transfer(model::CollectionMetadata *collection, model::ShardId shard, model::PeerId target,
					model::Transfer transfer);

/* Throws not_found. */
model::Transfer requested_transfer(const model::CollectionMetadata &collection, const model::TransferRequest &request);

/* A transfer or a repair. */
void abort_transfer(model::CollectionMetadata *collection, const model::TransferRequest &request);
void restart_transfer(model::CollectionMetadata *collection, const model::TransferRequest &request);

/* An active replica only begins to leave. */
void drop_replica(model::CollectionMetadata *collection, const model::DropReplica &request);

/* One step towards an active replica on this peer that leads the shard. */
void claim_shard(model::CollectionMetadata *collection, model::ShardId shard, model::PeerId peer);

} /* namespace vecext::collection */
