/*
 * changed_ids.h: answers a ChangesRead from a replica's journal.
 */
#pragma once

#include "model/placement.h"
#include "postgres/pool.h"
#include "shard/read_request.h"

namespace vecext::shard {

ChangedIds read_changed_ids(postgres::Pool &pool, uint64_t collection, model::ShardId shard, const ChangesRead &read,
							model::Deadline deadline);

} /* namespace vecext::shard */
