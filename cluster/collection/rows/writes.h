/*
 * writes.h: turns rows that SQL has written into updates of points.
 */
#pragma once

#include "model/rows.h"
#include "model/update.h"
#include "shard/shard_schema.h"

namespace vecext::collection {

/* Unset for NULL. Throws wrong_input. */
std::optional<model::ShardKeySelector> written_key(const rows::Field &bytes);

/* Each has one shard key and at most `most_points`. Those of one key are in order. Vectors are not yet as_stored().
 * Throws wrong_input. */
std::vector<model::UpdateOperation> row_operations(const shard::ShardSchema &schema, const model::RowWrites &writes,
												   uint64_t most_points);

} /* namespace vecext::collection */
