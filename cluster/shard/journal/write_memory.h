/*
 * write_memory.h: bounds the memory that PostgreSQL takes for the writes of all replicas of this peer.
 *
 * A request is charged on the peer that received it, but all peers may send theirs here at once. A claim lasts for one
 * local transaction, which waits for no peer. So peers cannot wait for each other's memory in a circle.
 */
#pragma once

#include <memory>

#include "base/scheduling/request_memory.h"
#include "shard/journal/replica_sql.h"

namespace vecext::shard {

/* Waits until the statements fit the budget or are alone in it. The result is held while they run, and may be null.
 *
 * Throws kTimeout at `until`, and postgres::Unwanted. After 20 s the write goes ahead without its turn, because the
 * holder may be waiting for a lock, and a leader gives up a follower that stays busy. */
std::unique_ptr<scheduling::ByteBudget::Claim> claim_write_memory(scheduling::ByteBudget &budget, uint64_t collection,
																  const Statements &statements,
																  model::Deadline until = model::kNoDeadline);

} /* namespace vecext::shard */
