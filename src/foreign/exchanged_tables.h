/*
 * exchanged_tables.h: raises 40001 when a statement uses a collection's table that is newer than its snapshot.
 *
 * A restore loads new tables in qdrant_storage and then renames them. Names always lead to the newest tables, which
 * look empty or half loaded to an older snapshot. A condition in the views could notice that too, but a UNION ALL of
 * such views could use no index.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::foreign {

/* Call it before the executor starts. */
void refuse_exchanged_tables(const QueryDesc *query);

} /* namespace vecext::foreign */
