/*
 * column_guard.h: refuses an hnsw index on a column that it could not be built on.
 *
 * A build checks the column. But when ALTER TABLE changes a column's type without rewriting
 * the table, it defines the index anew and keeps its files. A column could lose its
 * dimensions that way, and only REINDEX or the restore of a dump would fail.
 *
 * It also has a table's statements planned again when the options of its index change.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::hnsw {

/* Call it for each new relation. Defining an index calls the handler of its access method first, so the library is
 * always loaded in time. */
void check_new_relation(Oid id);

/* Call it for each relation that a user alters. */
void invalidate_plans_of_index(Oid id);

} /* namespace vecext::hnsw */
