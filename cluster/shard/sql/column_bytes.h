/*
 * column_bytes.h: the size of a column whose vectors vary in size.
 */
#pragma once

#include <string>

#include "postgres/pool.h"
#include "shard/shard_schema.h"

namespace vecext::shard {

/* The bytes that the column takes in a table of `points` rows, estimated from a sample. */
uint64_t sampled_column_bytes(postgres::Pool &pool, const std::string &table, const VectorColumn &vector,
							  uint64_t points, model::Deadline deadline);

} /* namespace vecext::shard */
