/*
 * direct_read.h: tells extensions such as pgaudit and sepgsql of a read that bypasses the executor.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

/* They see a SELECT of these columns, and may log or refuse it. The user must have the privileges for it.
 * The columns are offset by FirstLowInvalidHeapAttributeNumber. It does nothing if no such extension is loaded. */
void report_direct_read(Relation table, const Bitmapset *columns);

} /* namespace vecext::pg */
