/*
 * status.h: the counts of an attached table. They depend on the caller's claims, so nothing is kept.
 */
#pragma once

#include "postgres/pool.h"
#include "shard/read_request.h"
#include "shard/table_shape.h"

namespace vecext::shard {

/* `estimate` is PostgreSQL's number of rows. It stands for a count above 100,000, unless policies apply.
 * The counts of fields are scaled up from the first 10,000 rows. */
ShardStatus attached_status(postgres::Pool &pool, const TableShape &shape, uint64_t estimate, const StatusRead &read,
							model::Deadline deadline);

} /* namespace vecext::shard */
