/*
 * write_filter.h: keeps a write from selecting rows because its filter names a key that the table does not serve.
 *
 * Such a key counts as absent in every row. So "delete all but those with this key" would empty the table.
 * The name of a vector counts as a key here.
 */
#pragma once

#include "model/update.h"
#include "postgres/pool.h"
#include "shard/shard_schema.h"

namespace vecext::shard {

/* Throws kWrongInput if the absence of such a key helps a row to pass. A key that only keeps rows out is allowed. */
void check_write_filter(postgres::Pool &pool, const ShardSchema &schema, const model::UpdateOperation &operation,
						model::Deadline deadline);

} /* namespace vecext::shard */
