/*
 * modify.h: INSERT, UPDATE, DELETE and COPY, which add their rows to pending_writes.h.
 *
 * COPY into a peer's view needs an INSTEAD OF trigger, so INSERT into a view takes that way too.
 */
#pragma once

#include "foreign/scan.h"

namespace vecext::foreign {

void add_modify_methods(FdwRoutine *routine);

/* Raises 0A000 if the statement has ON CONFLICT on such a view. PostgreSQL would ignore the clause. */
void check_view_insert(const Query *query);

} /* namespace vecext::foreign */
