/*
 * remote_rows.h: tables whose rows are not in their own storage, and so not in their indexes.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

/* Whether Citus keeps the table's rows in shards. The table itself is then empty, or has outdated rows. */
bool is_sharded_by_citus(Oid table);

} /* namespace vecext::pg */
