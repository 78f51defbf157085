/*
 * shard_changes.h: checks an operator's request about shards, and applies it to the metadata.
 */
#pragma once

#include "collection/metadata/metadata_change.h"

namespace vecext::collection {

/* Pure. It throws in Qdrant's words, and may then have changed `collection` in part. */
void apply_shard_operation(const model::ShardOperation &operation, const ChangeRules &rules,
						   const model::ClusterState &state, model::CollectionMetadata *collection);

/* Calls edit() with a copy of the collection, if the state still has it. */
void edit_collection(model::ClusterState *state, const model::CollectionMetadata &known,
					 const std::function<void(model::CollectionMetadata *)> &edit);

} /* namespace vecext::collection */
