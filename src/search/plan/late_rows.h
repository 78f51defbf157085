/*
 * late_rows.h: keeps the rows that a search finds late, where a node above it rejects rows.
 *
 * A join, DISTINCT or SKIP LOCKED reads more rows than LIMIT has, so the search is repeated for more.
 * It may then find a row nearer than one it has returned. To leave that row out could make the result
 * too short. So the search returns it out of order, and another node puts it in its place. That is a
 * Sort above the LIMIT, or Vector Reorder (reorder_path.h) where a node before the LIMIT needs the order.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* Whether rows may be rejected by a node that needs their order before it can be restored. Only an
 * exact order is right then. */
bool would_lose_late_rows(const PlannerInfo *root);

/* Whether a node of this level puts late rows in their places. Ask once its paths are complete. */
bool places_late_rows(PlannerInfo *root);

/* A ForeignPath that is such a search has this first in its fdw_private. `rejects_rows`: it has conditions that are
 * tested after the search. */
void *remote_search_mark(bool rejects_rows);

/* Adds those nodes to the paths of an upper relation. */
void add_late_row_sorts(PlannerInfo *root, UpperRelationKind stage, RelOptInfo *output);

} /* namespace vecext::search */
