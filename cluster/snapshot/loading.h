/*
 * loading.h: fills staged tables from the shards of an archive, and builds their indexes.
 */
#pragma once

#include "collection/catalog/staged_shards.h"
#include "snapshot/contents.h"
#include "snapshot/context.h"
#include "snapshot/task.h"

namespace vecext::snapshot {

/* That each point belongs to its shard by the collection's ring. */
void check_ids(const ShardsContents &shards, const collection::StoredCollection &definition, Task &task);

/* The same, and that the disk has room. */
void check_loadable(const Context &context, const ShardsContents &shards,
					const collection::StoredCollection &definition, Task &task);

/* The vectors whose graphs alone would be too large for this node, with the points of these shards. */
std::vector<std::string> vectors_for_lists(const Context &context, const ShardsContents &shards,
										   const collection::StoredCollection &definition, Task &task);

/* A lower bound on the size of each shard's table. Shards without points are left out. */
std::map<model::ShardId, uint64_t> least_shard_bytes(const ShardsContents &shards,
													 const collection::StoredCollection &definition, Task &task);

/* Throws kInsufficientStorage, naming `what`, unless the quota and the disk allow so many bytes of new tables. */
void require_room_for_tables(const Context &context, uint64_t bytes, const std::string &what);

/* The segments' vectors have passed check_vectors(). Before it creates a table, this checks as
 * check_loadable() does. */
std::unique_ptr<collection::StagedShards> load_shards(const Context &context, const ShardsContents &shards,
													  const collection::StoredCollection &definition, Task &task);

/* load_shards() for an existing collection. Before it, vectors_for_lists() get their lists. */
std::unique_ptr<collection::StagedShards> load_new_rows(const Context &context, const ShardsContents &shards,
														const collection::StoredCollection &definition, Task &task);

/* Calls `exchange` again if the collection has got lists during the recovery. The restored points can cause that. */
void retry_with_lists(const Context &context, const std::string &name, collection::StagedShards &staged, Task &task,
					  const std::function<void()> &exchange);

/* Calls `exchange` until it gets its locks. A long transaction, such as pg_dump's, must not cost hours
 * of loading, so this gives up only when the task is stopped. */
void retry_while_locked(const Task &task, const std::function<void()> &exchange);

} /* namespace vecext::snapshot */
