/*
 * table_reader.h: runs the statements of one read. It keeps nothing between reads.
 */
#pragma once

#include "postgres/pool.h"
#include "shard/sql/read_target.h"

namespace vecext::shard {

/* The result holds the request's Answer type. The status of an own table always has its bytes, and never its
 * field_points, which LocalShard caches. */
ReadAnswer read_table(postgres::Pool &pool, const OwnTarget &target, const ReadRequest &request,
					  model::Deadline deadline);
ReadAnswer read_table(postgres::Pool &pool, const AttachedTarget &target, const ReadRequest &request,
					  model::Deadline deadline);

} /* namespace vecext::shard */
