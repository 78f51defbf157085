/*
 * migration_steps.h: the stages of a resharding or a promotion, as changes of the metadata.
 * cluster/resharding/README.md says why they are safe. All functions are pure.
 */
#pragma once

#include "collection/metadata/placement.h"
#include "model/shard_operation.h"

namespace vecext::collection {

/* ---- the operator's steps; they throw bad_request out of turn ---- */

struct ReshardingRules {
	bool is_driven = false;
	UnfitPeers unfit{};
};

void start_resharding(const model::ClusterState &state, const model::StartResharding &request,
					  const ReshardingRules &rules, model::CollectionMetadata *collection);
void start_promotion(const model::ReplicatePoints &request, model::CollectionMetadata *collection);

model::Migration &resharding_in(model::CollectionMetadata *collection);

/* To kCopied, kDraining, kCommitted or kFinishing. */
void take_step(model::CollectionMetadata *collection, model::MigrationStage next);
void request_cleanup(model::CollectionMetadata *collection, model::ShardId shard);
void abort_migration(model::CollectionMetadata *collection);

/* After shards were deleted with their key. */
void forget_deleted_shards(model::CollectionMetadata *collection);

/* ---- reports of leaders; they count only if nothing has changed since `seen` ---- */

void note_relay(const model::CollectionMetadata &seen, model::RelayRoute route, const model::RelayState &state,
				model::CollectionMetadata *collection);
void note_cleaned(const model::CollectionMetadata &seen, model::ShardId shard, model::CollectionMetadata *collection);

/* ---- the cluster's steps ---- */

bool is_copied(const model::Migration &migration);

/* Whether the next step must wait until the peers with replicas of its shards know this stage. */
bool needs_barrier(const model::Migration &migration);
std::set<model::ShardId> shards_in(const model::Migration &migration);

/* Takes the next step that needs no operator, if there is one. */
void advance_migration(model::CollectionMetadata *collection);

/* Ends a pause that lasts too long. */
void give_up_drain(model::CollectionMetadata *collection);

} /* namespace vecext::collection */
