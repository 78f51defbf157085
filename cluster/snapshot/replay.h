/*
 * replay.h: applies the updates that only a shard's log has, as Qdrant does when it opens the shard.
 */
#pragma once

#include "postgres/pool.h"
#include "shard/shard_schema.h"
#include "snapshot/contents.h"
#include "snapshot/task.h"

namespace vecext::snapshot {

struct ReplayTarget {
	postgres::Pool &pool;
	postgres::Connection &connection;
	const std::string &table; /* with its schema; it has its primary key, and no other writer */
	const shard::ShardSchema &schema;
};

/* Returns the number of the shard's last operation. */
uint64_t replay_updates(const ShardContents &shard, const Codec &codec, const ReplayTarget &target, Task &task);

} /* namespace vecext::snapshot */
