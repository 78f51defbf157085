/*
 * btree_members.h: the members of a Bitmap Index Scan of a B-tree, without its TIDBitmap.
 *
 * A TIDBitmap hashes, sorts and decodes an entry for each page. Where few rows match, that is an entry
 * for each row, and takes longer than the search. A B-tree gives the rows of one key in order already.
 */
#pragma once

#include "search/run/member_rows.h"

extern "C" {
#include "nodes/execnodes.h"
}

namespace vecext::search {

/* Whether read_btree_members() can run this plan, and is likely to be faster. */
bool is_small_btree_scan(const PlanState *source);

/* Runs the plan in place of MultiExecProcNode(), with the same result and the same figures for EXPLAIN.
 * Call it with the executor's context current. The result lies in `context`.
 * Null if the scan has far more rows than planned, and too many for `budget` nanoseconds. It can then run again. */
MemberRows *read_btree_members(PlanState *source, Relation table, MemoryContext context, double budget);

} /* namespace vecext::search */
