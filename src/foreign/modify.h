/*
 * modify.h: INSERT, UPDATE, DELETE and COPY, which add their rows to pending_writes.h.
 *
 * COPY into a peer's view needs an INSTEAD OF trigger, so INSERT into a view takes that way too.
 */
#pragma once

#include "foreign/scan.h"

namespace vecext::foreign {

void add_modify_methods(FdwRoutine *routine);

/* Whether the relation is a foreign table of this wrapper. */
bool is_collection_table(Oid table);

/* Raises 0A000 if the statement has ON CONFLICT on such a view, since PostgreSQL would ignore the clause. It does so too
 * for a list of columns on a foreign table, for which PostgreSQL would ask for an index. */
void check_view_insert(const Query *query);

/* The same for the views of a single node. Call it when a statement starts, and again before it ends: the view's
 * trigger may be the first to load the library. */
void check_view_inserts(const QueryDesc *query);

} /* namespace vecext::foreign */
