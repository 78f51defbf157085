/*
 * update.h: an update of points as one transaction on an attached table.
 *
 * Updates run side by side, as the application's own do. None is repeated after a lost connection, because the
 * table's triggers could run twice.
 */
#pragma once

#include "model/update.h"
#include "postgres/pool.h"
#include "shard/attached/ordered_commits.h"
#include "shard/shard_schema.h"
#include "shard/update_outcome.h"

namespace vecext::shard {

/* The operation's number is always 0. After an SqlError, nothing has changed. */
UpdateOutcome update_attached_table(postgres::Pool &pool, OrderedCommits &commits, ShardSchema schema,
									const model::UpdateOperation &operation, model::Deadline deadline);

} /* namespace vecext::shard */
