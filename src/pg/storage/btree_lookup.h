/*
 * btree_lookup.h: answers `key = ANY (array)` from the pages of a B-tree (src/backend/access/nbtree/README).
 *
 * PostgreSQL descends from the root for each key that is not on the leaf before. Here the sorted keys descend together,
 * a level at a time. So they share the inner pages, and the leaves are known early enough to prefetch them.
 *
 * One page is locked at a time. A link stays good without a lock: keys only move to the right, and a deleted page is
 * not reused while the scan's snapshot lasts.
 */
#pragma once

#include "pg/row_set.h"

namespace vecext::pg {

/* Appends the rows of a scan that has its keys and has not begun, in any order. The scan itself does not move.
 * False if the scan is of another kind, and nothing is appended then. Also false once `rows` has `most` or more. */
bool look_up_array(IndexScanDesc scan, double most, ArenaVector<Row> &rows);

} /* namespace vecext::pg */
