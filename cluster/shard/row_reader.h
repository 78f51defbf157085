/*
 * row_reader.h: runs the statements of a read from SQL on one shard.
 */
#pragma once

#include "postgres/pool.h"
#include "shard/sql/read_target.h"

namespace vecext::shard {

/* Throws wrong_input if the read does not fit the table. An error in the data keeps its SQLSTATE. */
Rows read_shard_rows(postgres::Pool &pool, const OwnTarget &target, const RowRead &read, model::Deadline deadline);

} /* namespace vecext::shard */
