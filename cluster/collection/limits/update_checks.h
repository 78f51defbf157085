/*
 * update_checks.h: checks of an update that both the coordinating and the serving peer make.
 */
#pragma once

#include "model/update.h"
#include "postgres/disk_room.h"
#include "shard/shard_schema.h"

namespace vecext::collection {

/* Whether quotas and size limits apply. */
bool adds_data(const model::UpdateOperation &operation);

/* Roughly what its rows take, or 0 bytes if it adds no data. The points that a filter selects count as one. */
postgres::Growth growth_of(const model::UpdateOperation &operation);

/* Checks that an operation which was prepared for the columns `known` still fits the schema.
 * A vector that was created anew may have another distance, for which the values were not
 * normalized. So it is unknown_vector, as it was between its deletion and its creation. */
void check_prepared(const shard::ShardSchema &schema, const shard::Columns &known,
					const model::UpdateOperation &operation);

} /* namespace vecext::collection */
