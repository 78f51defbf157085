/*
 * recovery.h: restores snapshots on a single node.
 *
 * The shards are loaded and indexed beside the collection, which goes on serving. One transaction then
 * puts them in place. So after a failure or a crash the collection is as before, or wholly restored.
 */
#pragma once

#include "snapshot/context.h"
#include "snapshot/qdrant/storage.h"
#include "snapshot/tar_index.h"
#include "snapshot/task.h"

namespace vecext::snapshot {

/* Creates the collection if it is absent. An existing one must have the same vectors and number of shards.
 * It keeps its settings, and the shards that the snapshot lacks. `name` is not an alias. */
void recover_collection(const Context &context, const Entry &archive, const std::string &name, Task &task);

/* Throws what recover_collection() would refuse at once. Adds a missing collection to `state`. */
void check_recovery(const Context &context, const Entry &archive, const std::string &name, model::ClusterState *state,
					Task &task);

void recover_shard(const Context &context, const Entry &archive, const std::string &name, model::ShardId shard,
				   Task &task);

/* What the command line asks for. It is checked as a whole before anything is restored. An existing
 * collection or alias is refused, or with `force` replaced together with its settings. */
void recover_at_start(const Context &context, const config::StartupSnapshots &wanted, Task &task);

/* Like that with `force`. Every collection must have all of its shards. */
void recover_qdrant_storage(const Context &context, const qdrant::Storage &storage, Task &task);

} /* namespace vecext::snapshot */
