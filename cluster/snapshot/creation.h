/*
 * creation.h: writes snapshots, forward only.
 *
 * All shards of a collection are read in one MVCC snapshot. Every update of a shard is one transaction, so
 * the archive has each shard exactly as it was after one operation. Updates do not wait. A peer writes
 * only its active replicas. It leaves out those that are arriving or leaving, since their shards are
 * complete on another peer, and fails while any other is not active.
 */
#pragma once

#include "base/files/bytes.h"
#include "snapshot/context.h"
#include "snapshot/task.h"

namespace vecext::collection {
class Collection;
}

namespace vecext::snapshot {

/* Throws kBadRequest during a resharding or a promotion. `name` is not an alias, and may be absent. */
void require_no_migration(const Context &context, const std::string &name);

/* Throws kBadRequest unless this node can write the shard's snapshot. */
void require_active_replica(const Context &context, const collection::Collection &collection, model::ShardId shard);

/* Of one shard, or else of the collection. */
void write_snapshot(const Context &context, collection::Collection &collection, std::optional<model::ShardId> shard,
					Task &task, files::Sink *sink);

/* Of all collections, one after the other, and the aliases. `stamp` is for the names of the inner snapshots. */
void write_storage_snapshot(const Context &context, const std::string &stamp, Task &task, files::Sink *sink);

} /* namespace vecext::snapshot */
