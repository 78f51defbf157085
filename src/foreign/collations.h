/*
 * collations.h: which collations of this database mean the same on any shard.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::foreign {

/* As C and C.UTF-8 do in a database of UTF-8. */
bool orders_by_code_point(Oid collation);

/* The collation of vecext/row_format.h that changes the case of letters in the same way, or null. */
const char *collation_for_case(Oid collation);

} /* namespace vecext::foreign */
