/*
 * column_bytes.h: how large the payloads and vectors of a shard's live points are.
 *
 * It reads about 2,000 rows, and no value from TOAST. Of an attached table it reads the first 200 rows whole.
 */
#pragma once

#include <map>
#include <string>

#include "postgres/pool.h"
#include "shard/shard_schema.h"

namespace vecext::shard {

struct ColumnBytes {
	uint64_t payloads = 0;                  /* as stored, so perhaps compressed; an empty one has none */
	uint64_t elements = 0;                  /* of all vectors, in the widths of their datatypes */
	std::map<std::string, uint64_t> stored; /* of each vector by its name, with headers */
};

ColumnBytes sampled_column_bytes(postgres::Pool &pool, const std::string &table, const ShardSchema &schema,
								 uint64_t points, model::Deadline deadline);

} /* namespace vecext::shard */
