/*
 * journaled_shard.h: the ReplicaStorage of a local shard. README.md describes its tables.
 *
 * Only a fault of this replica's storage is kInternal or kInsufficientStorage. Bad input keeps its
 * kind, and other errors of PostgreSQL become kUnavailable.
 */
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "base/scheduling/request_memory.h"
#include "postgres/disk_room.h"
#include "shard/local_shard.h"
#include "shard/replica_storage.h"

namespace vecext::shard {

/* What a replica needs from its collection. Calls may come from any thread. */
class ReplicaHost {
public:
	using Work = std::function<void(const ShardSchema &schema, uint32_t last_column)>;

	virtual ~ReplicaHost() = default;

	/* Calls `work` while no column is added or dropped. False if that could not begin in time. */
	virtual bool with_columns(std::chrono::steady_clock::time_point until, const Work &work) = 0;

	virtual bool adds_data(const model::UpdateOperation &operation) = 0;
	virtual postgres::Growth growth_of(const model::UpdateOperation &operation) = 0;
	virtual bool has_room(uint8_t free_percent) = 0; /* on the disk, and within the quota */
	virtual bool is_disk_short() = 0;
	virtual scheduling::ByteBudget &write_memory() = 0; /* of write_memory.h */

	virtual bool is_indexed() = 0;
	virtual void build_indexes() = 0;

	/* These throw the client's error. */
	virtual void require_alive() = 0;
	virtual void check_growth() = 0;
	virtual void check_prepared(const ShardSchema &schema, const UpdateRequest &request) = 0;
};

/* Asks PostgreSQL nothing. */
std::shared_ptr<ReplicaStorage> open_journaled_shard(const std::shared_ptr<postgres::Pool> &pool, uint64_t collection,
													 const std::shared_ptr<LocalShard> &shard,
													 const model::WalConfig &wal, std::unique_ptr<ReplicaHost> host);

} /* namespace vecext::shard */
