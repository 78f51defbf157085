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
#include "snapshot/new_archive.h"
#include "snapshot/tar_writer.h"
#include "snapshot/task.h"

namespace vecext::collection {
class Collection;
struct StoredCollection;
}

namespace vecext::postgres {
class Connection;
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
void write_storage_snapshot(const Context &context, const std::string &stamp, Task &task, NewArchive *sink);

/* ---- the single steps, which a backup spreads over peers ---- */

/* A transaction whose view several readers share. */
struct MvccSnapshot {
	MvccSnapshot(const Context &context, const Task &task); /* only connects */
	void take();

	std::shared_ptr<postgres::Connection> connection;
	std::string name;
};

struct WrittenSegments {
	std::map<std::string, model::ShardId> shards; /* by the segment's name */
	std::map<std::string, uint64_t> versions;     /* the highest, by the shard's folder */
};

/* The tables are fixed. Their locks are released at the end. */
WrittenSegments write_segments(const Context &context, const collection::StoredCollection &stored,
							   const std::vector<model::ShardId> &shards, const MvccSnapshot &mvcc, Task &task,
							   files::Sink *sink);

/* All of a collection's archive that follows its segments. */
void finish_snapshot(const Context &context, const collection::StoredCollection &stored,
					 const model::Placement &placement, const WrittenSegments &written, files::Sink *sink);

/* The archive of a whole storage. */
class StorageWriter {
public:
	StorageWriter(const Context &context, std::string stamp, NewArchive *sink)
		: context_(context), stamp_(std::move(stamp)), archive_(sink)
	{
	}

	void add(const std::string &collection, const std::function<void(files::Sink *)> &write);
	void finish(const std::map<std::string, std::string> &aliases); /* leaves out those of other collections */

private:
	const Context &context_;
	const std::string stamp_;
	NewArchive *const archive_;
	std::map<std::string, std::string> files_; /* by collection */
};

} /* namespace vecext::snapshot */
