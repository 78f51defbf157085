/*
 * dropped_columns.h: gives the catalog back the columns that were dropped together with the extension.
 *
 * The extension lets a user drop it, or its schema, while there are no collections. The catalog then loses
 * its columns of the type point_id. They hold no values at that time.
 */
#pragma once

#include "postgres/connection.h"

namespace vecext::collection {

/* The extension must exist again, and the catalog must have the current format. */
void restore_dropped_columns(postgres::Connection &connection);

} /* namespace vecext::collection */
