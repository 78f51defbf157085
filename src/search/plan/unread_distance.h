/*
 * unread_distance.h: the planner's side of a saving. SELECT id ... ORDER BY column
 * <op> query makes PostgreSQL compute each returned row's distance beside its id,
 * for whoever would sort by it, and that reads the vector, which mostly lies in the
 * TOAST table. Rows of an index scan and of Vector Search are in order already:
 * nobody reads it.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* Changes a finished plan in place. */
void drop_unread_distances(PlannedStmt *statement);

} /* namespace vecext::search */
