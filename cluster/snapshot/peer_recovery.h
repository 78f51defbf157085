/*
 * peer_recovery.h: restores snapshots on a peer of a cluster.
 *
 * The cluster first gets what it lacks: the collection, payload indexes and shard keys. The shards are
 * then loaded beside those that serve. This peer takes the lead of each, and exchanges its table in one
 * operation; the other replicas are copied from it. So after a failure or a crash each shard is as before,
 * or wholly restored.
 */
#pragma once

#include "snapshot/contents.h"
#include "snapshot/context.h"
#include "snapshot/priority.h"
#include "snapshot/tar_index.h"
#include "snapshot/task.h"

namespace vecext::snapshot {

/* As recover_collection() and recover_shard(). The context has a cluster. */
void recover_collection_on_peer(const Context &context, const Entry &archive, const std::string &name,
								Priority priority, Task &task);
void recover_shard_on_peer(const Context &context, const Entry &archive, const std::string &name, model::ShardId shard,
						   Priority priority, Task &task);

/* The single steps, for the restore of a backup. The check changes only `state`, as the preparation will change
 * the cluster. The last step may run on another peer, and drops no replica. */
void check_on_peer(const Context &context, const CollectionContents &contents, const std::string &name,
				   model::ClusterState *state, Task &task);
void prepare_on_peer(const Context &context, const CollectionContents &contents, const std::string &name, Task &task);
void replace_on_peer(const Context &context, const Entry &archive, const std::string &name,
					 const std::vector<model::ShardId> &shards, Task &task);

} /* namespace vecext::snapshot */
