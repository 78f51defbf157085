/*
 * dead_share.h: calls autovacuum for an index that needs it sooner than its table.
 *
 * Autovacuum compares the dead rows with all rows of the table. If most rows are NULL or fail the index's predicate,
 * every vector can be replaced several times before it comes. So its rule is applied to a sample of the index's rows.
 * PostgreSQL takes no requests for a VACUUM, so the table's estimate of dead rows is then raised to the threshold.
 * That VACUUM sets it right again.
 */
#pragma once

#include "pages/index_method.h"

namespace vecext::pages {

/* The caller has locked the index. Both do nothing if that would mean to wait for the table, or if autovacuum is off. */
void call_autovacuum(Relation index);
void call_autovacuum_if_due(Relation index, const IndexMethod &method);

} /* namespace vecext::pages */
